/// The specifications' rules, as data: what each side has to do, and why some of it cannot be seen.
///
/// **Reading order**: [Rule], [Catalogue], [Clause] (how a test says which rules it is about).
///
/// **Threads**: any; all are values. **Never**: the specifications' own words.
package braid.tck.clause;
