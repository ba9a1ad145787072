# Three nodes of troupe in the namespace `troupe`. docs/guides/kubernetes.md says how to make the image and the two Secrets.
#   kubectl apply --kustomize deploy/kubernetes
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: troupe # also in the names in cluster.toml, statefulset.yaml and the certificate
resources:
  - namespace.yaml
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  # - read-replicas.yaml
# The ConfigMap's name has a hash of the file, so a Pod keeps its settings until it is made anew (restart-pods).
configMapGenerator:
  - name: troupe
    files: [cluster.toml]
images:
  # No image is published: build deploy/Dockerfile, push it to your registry, and name it here.
  - name: troupe
    newName: registry.invalid/troupe
    newTag: 0.8.0-dev
