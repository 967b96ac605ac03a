/** The quorum provider {@code corosync_votequorum}. */
module org.quorate.quorum {
    requires transitive org.quorate.api;
    requires static org.jspecify;
    requires org.slf4j;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;

    provides org.quorate.spi.ArbiterProvider with
            org.quorate.quorum.qnetd.netty.NettyArbiter;
    provides org.quorate.spi.QuorumProvider with
            org.quorate.quorum.VoteQuorum;
}
