/// TCP ports on the loopback interface for rehearsals and tests, which must know a port's number
/// before anything listens there. Code that can bind port 0 and ask afterwards does that instead.
package braid.port.loopback;
