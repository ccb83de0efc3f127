/// What the kit is told and what it tells: who is judged, the cases, the verdicts.
///
/// **Reading order**: [Subject], [Case], [Outcome], [Verdict], [Findings]; [Matrix] has several
/// targets side by side, for [HtmlReport] and [JsonReport].
///
/// **Threads**: any; all are values. **Never**: a case of its own.
package braid.tck.report;
