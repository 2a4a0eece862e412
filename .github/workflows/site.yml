# Needs "GitHub Actions" as the source under Settings > Pages.
name: Site

on:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: site

jobs:
  build:
    runs-on: ubuntu-latest
    container: rust:1.100-bookworm
    timeout-minutes: 45
    permissions:
      contents: read
      pages: read
    steps:
      - uses: actions/configure-pages@v6
        id: pages
      - uses: actions/checkout@v7
      - uses: ./.github/setup
        with:
          part: site # Only reads the caches of the CI job
      - run: .ci/full --force site playground
        env:
          MDBOOK_OUTPUT__HTML__SITE_URL: ${{ steps.pages.outputs.base_path }}/
      - uses: actions/upload-pages-artifact@v5
        with:
          path: target/site

  publish:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 10
    permissions:
      pages: write
      id-token: write
    environment:
      name: github-pages
      url: ${{ steps.pages.outputs.page_url }}
    steps:
      - uses: actions/deploy-pages@v5
        id: pages
