# The documentation as a site, by MkDocs: the same Markdown, and every link checked. Sourced, not run.
# shellcheck shell=bash

build_site() {
  need_packages "the site" mkdocs
  local pages=$ROOT/target/docs name
  rm -rf "$pages" "$ROOT/target/site"
  mkdir -p "$pages"
  cp -r "$ROOT"/docs/. "$pages/"
  cp "$ROOT/README.md" "$pages/index.md"
  for name in ARCHITECTURE CHANGELOG CONTRIBUTING SECURITY; do
    cp "$ROOT/$name.md" "$pages/${name,,}.md"
  done
  (
    echo "# Decisions"
    cd "$pages/decisions"
    grep -m 1 -H '^# ' [0-9]*.md | sed -E 's/^([^:]*):# (.*)/- [\2](\1)/'
  ) >"$pages/decisions.new"
  mv "$pages/decisions.new" "$pages/decisions/index.md"
  # Pages lie beside each other there; what is no page is named, not linked.
  find "$pages" -maxdepth 1 -name '*.md' -exec sed -i -E \
    -e 's#\]\(docs/decisions\)#](decisions/index.md)#g' \
    -e 's#\]\((\.\./|docs/)?(ARCHITECTURE|CHANGELOG|CONTRIBUTING|SECURITY)\.md#](\L\2.md#g' \
    -e 's#\]\((\.\./)?README\.md#](index.md#g' \
    -e 's#\]\(docs/#](#g' \
    -e 's#\[([^]]*)\]\((\.\./)?(packaging|examples|dev)[^)]*\)#`\1`#g' \
    -e 's#\[([^]]*)\]\([^):]*/src/[^)]*\)#\1#g' {} +
  quiet mkdocs build --strict --config-file "$ROOT/mkdocs.yml"
  say "done: $ROOT/target/site/index.html"
}
