name: image

# Builds the image of a commit, tests it as .ci/run does, and certifies it for dev; or moves an image that is certified.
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
  group: image

jobs:
  certify:
    if: github.event_name == 'push'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    permissions:
      contents: write
      packages: write
    env:
      IMAGE: ghcr.io/${{ github.repository }}
    steps:
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
        with:
          ref: main
          fetch-depth: 0
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - name: The tag is what is on main
        run: test "$(git rev-parse HEAD)" = "$GITHUB_SHA"
      - run: sudo apt-get update && sudo apt-get install --yes chromium-browser openssl python3-websockets libquickfix-dev
      - run: npm ci
      - name: Test
        run: |
          set -o pipefail
          npm run --silent test:all | tee "$RUNNER_TEMP/test.log"
          echo "PASSED=$(grep -oP '^\d+(?= passed, 0 failed)' "$RUNNER_TEMP/test.log" | tail -1)" >> "$GITHUB_ENV"
      - run: npm run --silent k8s:check
      - name: Build and push
        run: |
          echo "${{ github.token }}" | docker login ghcr.io --username "$GITHUB_ACTOR" --password-stdin
          docker build --pull --build-arg VERSION="$GITHUB_REF_NAME" --build-arg REVISION="$GITHUB_SHA" --tag "$IMAGE:$GITHUB_REF_NAME" .
          docker push "$IMAGE:$GITHUB_REF_NAME"
          echo "BUILT=$(docker inspect --format '{{index .RepoDigests 0}}' "$IMAGE:$GITHUB_REF_NAME")" >> "$GITHUB_ENV"
      - name: Certify
        run: |
          npx tsx scripts/promote.ts certify dev "$BUILT" --by "$GITHUB_ACTOR" --passed "$PASSED" \
            --run "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID"
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
          git add k8s && git commit --message "Certify $GITHUB_REF_NAME for dev" && git push origin HEAD:main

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
      - uses: actions/checkout@11bd71901bbe5b1630ceea73d27597364c9af683 # v4.2.2
      - uses: actions/setup-node@49933ea5288caeca8642d1e84afbd3f7d6820020 # v4.4.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - run: npx tsx scripts/promote.ts "$FROM" "$TO" --by "$GITHUB_ACTOR" --reason "$REASON"
      - run: npm run --silent k8s:check
      - run: |
          git config user.name "$GITHUB_ACTOR"
          git config user.email "$GITHUB_ACTOR@users.noreply.github.com"
          git add k8s && git commit --message "Promote from $FROM to $TO: $REASON" && git push
