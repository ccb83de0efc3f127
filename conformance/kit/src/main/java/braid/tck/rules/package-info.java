/// What a well-behaved driver can see of a device: a test for each rule that shows on the socket,
/// in the rings or at the far end.
///
/// **Reading order**: [DeviceRules] lists the classes, the simpler tests first. [QueueUnderTest]
/// runs one test on every kind of queue.
///
/// **A pass needs evidence**: a test that something does not happen also sees it happen when it
/// should. A test that cannot see its rule throws [braid.tck.report.NotApplicable] with the reason.
///
/// **Tests are sentences**: a method's name says what the device does, [braid.tck.clause.Clause]
/// says which rules ask for that. Each has a session of its own.
///
/// **Threads**: the caller's. **Never**: a verdict from the time something took.
package braid.tck.rules;
