package org.quorate.agent;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.ClusterException;
import org.quorate.ClusterListener;
import org.quorate.LinkDiagnosis;
import org.quorate.LinkStatus;
import org.quorate.Quorum;
import org.quorate.View;
import org.quorate.agent.json.JsonObject;
import org.quorate.agent.report.StatusJson;
import org.quorate.agent.socket.Failures;

/** Writes the callbacks of a node to an {@link EventLog}. */
final class NodeEvents implements ClusterListener {
    private final EventLog log;

    /** The diagnosis of each link that is in trouble, by peer and link. Confined to the callbacks. */
    private final Map<List<Integer>, LinkDiagnosis.Kind> troubles = new HashMap<>();

    NodeEvents(EventLog log) {
        this.log = log;
    }

    @Override
    public void onView(View view) {
        log.event("view", StatusJson.view(view));
    }

    @Override
    public void onQuorumChange(Quorum quorum) {
        log.event("quorum", StatusJson.quorum(quorum));
    }

    @Override
    public void onLinkChange(LinkStatus link) {
        JsonObject fields = StatusJson.link(link);
        log.event("link", fields);
        List<Integer> key = List.of(link.peer().value(), link.link());
        LinkDiagnosis.Kind kind = link.diagnosis().kind();
        boolean isNews = kind.isTrouble() ? troubles.put(key, kind) != kind : troubles.remove(key) != null;
        if (isNews) log.event("link-diagnosis", fields);
    }

    @Override
    public void onPause(Duration atLeast) {
        log.event("pause", new JsonObject().put("atLeastMillis", atLeast.toMillis()));
    }

    @Override
    public void onClose(Optional<ClusterException> failure) {
        log.event(
                "state",
                new JsonObject()
                        .put("state", failure.isPresent() ? "FAILED" : "LEFT")
                        .put("why", failure.map(Failures::message).orElse("the node has left the ring")));
    }
}
