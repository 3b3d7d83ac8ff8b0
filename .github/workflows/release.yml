name: release

# For a version tag: runs the tests, and then three things that do not wait for each other: the image, certified for dev; the downloads;
# and the packages. The last two are attached to a GitHub release. The packages also go to npm if the repository has the variable
# PUBLISH_TO_NPM=true. Started by hand: promotes a certified image.
on:
  push:
    tags: ["v*"]
  workflow_dispatch:
    inputs:
      from:
        description: Environment that has certified the image
        required: true
        type: choice
        options: [dev, uat]
      to:
        description: Environment that gets it
        required: true
        type: choice
        options: [uat, prd]
      reason:
        description: Why
        required: true

permissions:
  contents: read

concurrency:
  group: release

jobs:
  test:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    outputs:
      base: ${{ steps.base.outputs.image }}
      passed: ${{ steps.test.outputs.passed }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          ref: main
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - name: The tag is what is on main
        run: test "$(git rev-parse HEAD)" = "$GITHUB_SHA"
      - name: The tag is the version in package.json
        run: test "v$(node --print 'require("./package.json").version')" = "$GITHUB_REF_NAME"
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97 # v7.0.0
        with:
          python-version: "3.15"
      - uses: actions/setup-java@de7274f081f381c8f8158605e0321c36c376e2e6 # v6.0.1
        with:
          distribution: temurin
          java-version: 25
      - run: .github/prepare-runner.sh peers
      - run: npm run --silent tool -- uws:check node_modules
      - name: Pin the base by its digest, for the tests and the image
        id: base
        run: |
          tag=$(sed -n 's/^ARG BASE=//p' Dockerfile)
          docker pull "$tag"
          pulled=$(docker inspect --format '{{index .RepoDigests 0}}' "$tag")
          echo "TEST_BASE_IMAGE=$tag@${pulled#*@}" >> "$GITHUB_ENV"
          echo "image=$tag@${pulled#*@}" >> "$GITHUB_OUTPUT"
      - name: Test
        id: test
        env:
          TEST_SEED: ${{ github.run_number }}
        run: |
          set -o pipefail
          npm run --silent test:all | tee "$RUNNER_TEMP/test.log"
          echo "passed=$(grep -oP '^\d+(?= passed, 0 failed)' "$RUNNER_TEMP/test.log" | tail -1)" >> "$GITHUB_OUTPUT"
      - run: npm run --silent tool -- audit --audit-level=high
      - run: npm run --silent bench -- guard
      - run: npm run --silent k8s:check
      # The journey of three members needs root for its network namespaces.
      - run: sudo --preserve-env env "PATH=$PATH" npm run --silent test:peers

  certify:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    env:
      BASE: ${{ needs.test.outputs.base }}
      PASSED: ${{ needs.test.outputs.passed }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          fetch-depth: 0
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - name: Build
        run: docker build --build-arg BASE="$BASE" --build-arg VERSION="$GITHUB_REF_NAME" --build-arg REVISION="$GITHUB_SHA" --tag martillo .
      - name: Compare the image's uWebSockets.js with the author's
        run: |
          docker cp "$(docker create martillo):/app" "$RUNNER_TEMP/app"
          npm run --silent tool -- uws:check "$RUNNER_TEMP/app"
      - name: Push
        run: |
          IMAGE="ghcr.io/${GITHUB_REPOSITORY,,}"
          echo "${{ github.token }}" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker tag martillo "$IMAGE:$GITHUB_REF_NAME"
          docker push "$IMAGE:$GITHUB_REF_NAME"
          echo "BUILT=$(docker inspect --format '{{index .RepoDigests 0}}' "$IMAGE:$GITHUB_REF_NAME")" >> "$GITHUB_ENV"
      - name: Certify
        run: |
          node scripts/promote.ts certify dev "$BUILT" --by "$GITHUB_ACTOR" --passed "$PASSED" \
            --run "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
          git add k8s && git commit --message "Certify $GITHUB_REF_NAME for dev"
          .github/push-to-main.sh

  release:
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - name: Create the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release view "$GITHUB_REF_NAME" > /dev/null ||
            gh release create "$GITHUB_REF_NAME" --verify-tag --notes "See CHANGELOG.md for the changes."

  packages:
    needs: release
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - run: npm ci
      - name: Pack the server and the client
        run: |
          mkdir "$RUNNER_TEMP/packages"
          npm run --silent build
          # `private` guards against publishing from a developer's checkout.
          npm pkg delete private
          npm pack --ignore-scripts --pack-destination "$RUNNER_TEMP/packages"
          npm run --silent tool -- client:package "$RUNNER_TEMP/packages"
      - name: Attach them to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release upload "$GITHUB_REF_NAME" "$RUNNER_TEMP"/packages/*.tgz --clobber

  # Uses trusted publishing, so each package must already exist on npm and name this workflow as its publisher.
  npm:
    needs: packages
    if: vars.PUBLISH_TO_NPM == 'true'
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: read
      id-token: write
    steps:
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          # Trusted publishing needs npm 11.5.1 or later.
          node-version: 26
      - name: Publish the packages of the release
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
        run: |
          gh release download "$GITHUB_REF_NAME" --pattern '*.tgz'
          case "$GITHUB_REF_NAME" in *-*) tag=next ;; *) tag=latest ;; esac
          for package in *.tgz; do
            folder=$(mktemp -d)
            tar -xzf "$package" -C "$folder" --strip-components 1
            (
              cd "$folder"
              # npm compares this with the repository that the workflow runs in.
              npm pkg set repository.type=git repository.url="git+$GITHUB_SERVER_URL/$GITHUB_REPOSITORY.git"
              npm publish --ignore-scripts --access public --tag "$tag"
            )
          done

  downloads:
    needs: release
    permissions:
      contents: write
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-24.04, ubuntu-24.04-arm, macos-15, macos-15-intel, windows-2025]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
      - run: npm ci
      # The smoke test loads uWebSockets.js, so it follows the check.
      - run: npm run --silent build
      - run: npm run --silent tool -- download downloads --check-uws
      - run: node scripts/release/smoke.mjs
      - name: Attach the download to the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: gh release upload "$GITHUB_REF_NAME" downloads/* --clobber

  promote:
    if: github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    permissions:
      contents: write
    env:
      FROM: ${{ inputs.from }}
      TO: ${{ inputs.to }}
      REASON: ${{ inputs.reason }}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - run: node scripts/promote.ts "$FROM" "$TO" --by "$GITHUB_ACTOR" --reason "$REASON"
      - run: npm run --silent k8s:check
      - run: |
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
          git add k8s && git commit --message "Promote from $FROM to $TO: $REASON" && git push
