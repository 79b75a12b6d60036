# One list, so that both definitions can share YAML anchors.
apiVersion: v1
kind: List
items:
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: migrations.dwcp.internal}
    spec:
      group: dwcp.internal
      scope: Cluster
      names: {kind: Migration, plural: migrations, categories: [dwcp]}
      versions:
        - name: v1alpha1
          served: true
          storage: true
          subresources: {status: {}}
          additionalPrinterColumns:
            - {name: Guest, type: string, jsonPath: .spec.guest}
            - {name: To, type: string, jsonPath: .spec.to}
            - &phase {name: Phase, type: string, jsonPath: .status.phase}
            - &progress {name: Progress, type: string, jsonPath: .status.progress}
            - &age {name: Age, type: date, jsonPath: .metadata.creationTimestamp}
          schema:
            openAPIV3Schema:
              description: One live migration. Deleting it cancels the migration.
              type: object
              required: [spec]
              properties:
                spec:
                  type: object
                  required: [guest]
                  x-kubernetes-validations:
                    - &immutable {rule: self == oldSelf, message: the spec is immutable; create another resource}
                  properties:
                    guest: {type: string, minLength: 1, description: The guest's name or UUID.}
                    to: {type: string, description: The destination host. By default dwcp chooses one.}
                    options: &options
                      description: Migration options as in dwcp's HTTP API, such as downtime_max_s.
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                status: &status
                  type: object
                  properties:
                    phase: {type: string, description: "Starting, Running, Succeeded or Failed."}
                    id: {type: string, description: The ID of the migration or plan in dwcp.}
                    progress: {type: string}
                    observedGeneration: {type: integer, format: int64}
                    submittedAt: {type: string, format: date-time, description: When the request was first sent.}
                    missingSince: {type: string, format: date-time, description: Since when dwcp has not known the ID.}
                    conditions:
                      type: array
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [type]
                      items:
                        type: object
                        required: [type, status]
                        properties:
                          type: {type: string, description: "Accepted, Complete or Failed."}
                          status: {type: string, enum: ["True", "False", Unknown]}
                          reason: {type: string}
                          message: {type: string}
                          observedGeneration: {type: integer, format: int64}
                          lastTransitionTime: {type: string, format: date-time}
  - apiVersion: apiextensions.k8s.io/v1
    kind: CustomResourceDefinition
    metadata: {name: evacuations.dwcp.internal}
    spec:
      group: dwcp.internal
      scope: Cluster
      names: {kind: Evacuation, plural: evacuations, categories: [dwcp]}
      versions:
        - name: v1alpha1
          served: true
          storage: true
          subresources: {status: {}}
          additionalPrinterColumns:
            - {name: Host, type: string, jsonPath: .spec.host}
            - {name: Rack, type: string, jsonPath: .spec.rack}
            - {name: Site, type: string, jsonPath: .spec.site}
            - *phase
            - *progress
            - *age
          schema:
            openAPIV3Schema:
              description: Drains a host, rack or site. Deleting it cancels the remaining migrations.
              type: object
              required: [spec]
              properties:
                spec:
                  type: object
                  x-kubernetes-validations:
                    - *immutable
                    - rule: "[has(self.host), has(self.rack), has(self.site)].exists_one(given, given)"
                      message: set exactly one of host, rack and site
                  properties:
                    host: {type: string, minLength: 1}
                    rack: {type: string, minLength: 1, description: RACK or SITE/RACK.}
                    site: {type: string, minLength: 1}
                    to: {type: array, minItems: 1, items: {type: string}, description: Allowed destinations.}
                    atOnce: {type: integer, minimum: 1, description: Maximum number of concurrent migrations.}
                    withinSeconds: {type: integer, minimum: 1, description: Deadline for all migrations.}
                    options: *options
                status: *status
