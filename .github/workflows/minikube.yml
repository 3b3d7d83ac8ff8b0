name: minikube

# Runs the two commands of k8s/README.md. They need four CPUs, which the runners of a public repository have.
on:
  schedule:
    - cron: "43 3 * * *"
  pull_request:
    paths: [Dockerfile, "k8s/**", "scripts/k8s/k8s-*", "scripts/pod-chaos/**", .github/workflows/minikube.yml]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  chaos:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1 # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-node@820762786026740c76f36085b0efc47a31fe5020 # v7.0.0
        with:
          node-version-file: .nvmrc
          cache: npm
      - run: npm ci
      - name: Install the oldest minikube that the guide allows
        working-directory: ${{ runner.temp }}
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          gh release download v1.39.0 --repo kubernetes/minikube --pattern minikube-linux-amd64
          sudo install minikube-linux-amd64 /usr/local/bin/minikube
      - run: npm run k8s:minikube
      - run: echo "$(minikube ip) martillo.test" | sudo tee --append /etc/hosts
      - name: Both host names reach a server
        run: |
          for name in martillo.test subastas.com; do
            curl --fail --retry 10 --retry-all-errors --header "Host: $name" http://martillo.test/readyz
          done
      - run: npm run k8s:chaos -- --context minikube --namespace martillo-dev --seed "$GITHUB_RUN_NUMBER"
      - name: Show the Pods and their logs
        if: failure()
        run: |
          kubectl --context minikube --namespace martillo-dev get pods,events
          kubectl --context minikube --namespace martillo-dev logs --selector app.kubernetes.io/name=martillo --prefix --tail 200
