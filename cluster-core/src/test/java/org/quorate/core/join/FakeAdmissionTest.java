package org.quorate.core.join;

import java.security.cert.X509Certificate;
import org.junit.jupiter.api.Nested;
import org.quorate.core.files.DataDirectory;
import org.quorate.core.join.server.Admission;

/** The cluster that the tests of joins use decides as a real one does. */
class FakeAdmissionTest extends JoinFixture {
    @Nested
    class Contract extends AdmissionContract {
        @Override
        protected Admission admission() {
            return world.cluster;
        }

        @Override
        protected X509Certificate apple() {
            return DataDirectory.at(world.directory).certificates().identity().certificate();
        }

        @Override
        protected void restoreQuorum() {
            // it does not ask how many nodes run
        }
    }
}
