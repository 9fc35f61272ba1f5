apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [crds.yaml, rbac.yaml, deployment.yaml]
images:
  # Build the image from docs/operations/Containerfile, and name your registry here.
  - {name: enr, newName: registry.example/enr, newTag: 0.2.0}
