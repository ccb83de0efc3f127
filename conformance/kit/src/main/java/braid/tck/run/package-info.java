/// Runs tests against a back-end, and decides which test is to blame when it dies.
///
/// Read [SingleCase], then [DeviceRun] and [BackEndConnector]. A driver's run is in
/// [braid.tck.device.DriverJudge].
package braid.tck.run;
