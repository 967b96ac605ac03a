package org.quorate.core.config;

/** How far a replica is on its way into a formed cluster. It is on the replica's disk before anybody learns of it. */
public enum FormationPhase {
    /** It belongs to no cluster. */
    EMPTY,
    /** Its cluster may still be given up. */
    TRIAL,
    /** It gives its cluster up only with a proof that the cluster will never be formed. */
    BOUND,
    /** Its cluster is formed, and the application may use it. */
    FORMED
}
