package org.quorate.qa.compatibility;

/** The rolling upgrade from the first release. Going back takes more steps, because it refuses today's store. */
class UpgradeFromFirstReleaseTest extends RollingUpgradeTest {
    @Override
    ReleasedBuild release() {
        return ReleasedBuild.FIRST;
    }
}
