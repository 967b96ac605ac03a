package org.quorate;

/**
 * Answers the requests of a {@link RequestGroup}. Runs on threads of its own, so it may block and use other futures of
 * its node.
 *
 * <p>Applications implement this interface.
 */
@FunctionalInterface
public interface RequestHandler {
    /**
     * Answers one request. Up to 16 requests of a group are answered at once; they begin in the order in which they
     * were sent.
     *
     * @param requester the member that asks
     * @param request its request, which this method may keep or change
     * @return the reply, at most {@link RequestGroup#MAX_BYTES}
     * @throws Exception if the request cannot be answered; the requester receives its message
     */
    byte[] onRequest(GroupMember requester, byte[] request) throws Exception;
}
