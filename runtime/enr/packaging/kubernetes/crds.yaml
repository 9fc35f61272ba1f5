# The fields of each spec are those of a table of "enr apply", in camel case. Its defaults apply.
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: models.enr.internal
spec:
  group: enr.internal
  scope: Namespaced
  names: {kind: Model, plural: models, singular: model, categories: [enr]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: A language model that the fleet serves.
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [file]
              properties:
                name:
                  description: The name that clients use, such as "qwen2.5:7b". By default, metadata.name.
                  type: string
                  maxLength: 100
                  pattern: "^[A-Za-z0-9][A-Za-z0-9._:/-]*$"
                file:
                  description: >-
                    The GGUF file, as the name or the sha256:HEX of one of the network's files, as
                    hf:OWNER/REPO/FILE, or as a URL. It cannot be a path on the operator's machine.
                  type: string
                  maxLength: 1000
                  pattern: "^((hf:|https?://)[!-~]+|sha256:[0-9a-f]{64}|[A-Za-z0-9][A-Za-z0-9._+:-]*)$"
                replicas:
                  description: How many copies serve requests.
                  type: integer
                  minimum: 1
                  maximum: 16
                standby:
                  description: How many further copies are kept loaded, to take over after a failure.
                  type: integer
                  minimum: 0
                  maximum: 15
                context:
                  description: The context length in tokens.
                  type: integer
                  minimum: 0
                  maximum: 4294967295
                embeddings:
                  description: Whether the model computes embeddings.
                  type: boolean
                maxLatencyMs:
                  description: The longest round trip between machines over which the model is split.
                  type: integer
                  minimum: 0
            status:
              type: object
              properties:
                observedGeneration:
                  description: The latest generation that has been applied.
                  type: integer
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: keys.enr.internal
spec:
  group: enr.internal
  scope: Namespaced
  names: {kind: Key, plural: keys, singular: key, categories: [enr]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: An API key. Its token is in the Secret enr-key-NAME. A change replaces the key.
          type: object
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 40, pattern: "^[a-z][a-z0-9-]*$"}
            spec:
              type: object
              properties:
                models:
                  description: Only these models, as names or patterns.
                  type: array
                  items: {type: string}
                only:
                  description: Only these operations, such as chat or embeddings.
                  type: array
                  items: {type: string}
                spaces:
                  description: These memory spaces.
                  type: array
                  items: {type: string}
                spirits:
                  description: These Spirits.
                  type: array
                  items: {type: string}
                partners:
                  description: These partner networks, which can read the prompts.
                  type: array
                  items: {type: string}
                tiers:
                  description: Partners in these tiers, besides the network's own tier.
                  type: array
                  items: {type: string}
                tokensPerDay:
                  description: The limit for each UTC day, at all nodes together.
                  type: integer
                  minimum: 0
                creditsPerDay:
                  description: The same for the credits of priced models.
                  type: integer
                  minimum: 0
                until:
                  description: When the key expires, as a date or a time in RFC 3339.
                  type: string
                  pattern: "^[0-9]{4}-[0-9]{2}-[0-9]{2}"
                cloud:
                  description: Whether cloud providers are allowed.
                  type: boolean
            status:
              type: object
              properties:
                observedGeneration:
                  description: The latest generation that has been applied.
                  type: integer
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: partners.enr.internal
spec:
  group: enr.internal
  scope: Namespaced
  names: {kind: Partner, plural: partners, singular: partner, categories: [enr]}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Ready, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].status'}
        - {name: Reason, type: string, jsonPath: '.status.conditions[?(@.type=="Ready")].reason'}
        - {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
      schema:
        openAPIV3Schema:
          description: Another network, from which this network borrows.
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, maxLength: 40, pattern: "^[a-z][a-z0-9-]*$"}
            spec:
              type: object
              required: [invitationSecretRef]
              properties:
                invitationSecretRef:
                  description: The invitation that "enr partner share" has printed in the other network.
                  type: object
                  required: [name]
                  properties:
                    name: {type: string, maxLength: 253, pattern: "^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$"}
                    key: {type: string, default: invitation}
            status:
              type: object
              properties:
                observedGeneration:
                  description: The latest generation that has been applied.
                  type: integer
                conditions:
                  type: array
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status]
                    properties:
                      type: {type: string}
                      status: {type: string, enum: ["True", "False", Unknown]}
                      reason: {type: string}
                      message: {type: string}
                      observedGeneration: {type: integer}
                      lastTransitionTime: {type: string, format: date-time}
