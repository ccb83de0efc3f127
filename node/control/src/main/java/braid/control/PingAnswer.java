package braid.control;

/// What came back from another node: the answer of op `ping`, with keys as in [NodeView].
///
/// @param nic       the far NIC, such as `beta/b0`
/// @param bond      whose session to it was used
/// @param address   where its node's fabric listens
/// @param connected there is a session: TCP, TLS and greetings are done
/// @param carrier   of that NIC, as its node reports it
/// @param micros    from this node's worker to the other's and back, µs; 0 for no answer
/// @param reason    why there is no answer, otherwise empty
public record PingAnswer(
    String nic,
    String bond,
    String address,
    boolean connected,
    boolean carrier,
    long micros,
    String reason) {}
