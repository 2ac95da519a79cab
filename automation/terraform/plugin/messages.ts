import protobuf from 'protobufjs'

/** The fields of plugin protocol 6 that the provider uses. Only their numbers and types are fixed. */
const { root } = protobuf.parse(`
  syntax = "proto3";
  message Value { bytes packed = 1; }
  message Step { oneof step { string name = 1; int64 index = 3; } }
  message Path { repeated Step steps = 1; }
  message Diagnostic { int32 severity = 1; string summary = 2; string detail = 3; Path path = 4; }
  message Nested { repeated Attribute attributes = 1; int32 nesting = 3; }
  message Attribute {
    string name = 1; string type = 2; string description = 3; bool required = 4; bool optional = 5;
    bool computed = 6; bool sensitive = 7; Nested nested = 10; bool writeOnly = 11;
  }
  message Block { repeated Attribute attributes = 2; string description = 4; }
  message Schema { Block block = 2; }
  message Stored { string json = 1; }
  message Capabilities { bool writeOnly = 2; }
  message Imported { string type = 1; Value state = 2; string memory = 3; }
  message OwnCapabilities { bool schemaIsOptional = 2; }
  message Empty {}

  message GetProviderSchemaOut {
    Schema provider = 1; map<string, Schema> resources = 2; map<string, Schema> dataSources = 3;
    repeated Diagnostic diagnostics = 4; OwnCapabilities capabilities = 6; map<string, Schema> ephemerals = 8;
  }
  message ConfigureProviderIn { Value config = 2; }
  message ConfigureProviderOut { repeated Diagnostic diagnostics = 1; }
  message ValidateResourceConfigIn { string type = 1; Value config = 2; Capabilities capabilities = 3; }
  message ValidateResourceConfigOut { repeated Diagnostic diagnostics = 1; }
  message UpgradeResourceStateIn { string type = 1; Stored stored = 3; }
  message UpgradeResourceStateOut { Value state = 1; repeated Diagnostic diagnostics = 2; }
  message ReadResourceIn { string type = 1; Value prior = 2; string memory = 3; }
  message ReadResourceOut { Value state = 1; repeated Diagnostic diagnostics = 2; string memory = 3; }
  message PlanResourceChangeIn { string type = 1; Value prior = 2; Value config = 4; string memory = 5; }
  message PlanResourceChangeOut { Value state = 1; repeated Path replace = 2; string memory = 3; repeated Diagnostic diagnostics = 4; }
  message ApplyResourceChangeIn { string type = 1; Value prior = 2; Value planned = 3; Value config = 4; string memory = 5; }
  message ApplyResourceChangeOut { Value state = 1; string memory = 2; repeated Diagnostic diagnostics = 3; }
  message ImportResourceStateIn { string type = 1; string id = 2; }
  message ImportResourceStateOut { repeated Imported imported = 1; repeated Diagnostic diagnostics = 2; }
  message ReadDataSourceIn { string type = 1; Value config = 2; }
  message ReadDataSourceOut { Value state = 1; repeated Diagnostic diagnostics = 2; }
  message OpenEphemeralResourceIn { string type = 1; Value config = 2; }
  message OpenEphemeralResourceOut { repeated Diagnostic diagnostics = 1; Value result = 3; string id = 4; }
  message CloseEphemeralResourceIn { string type = 1; string id = 2; }
  message CloseEphemeralResourceOut { repeated Diagnostic diagnostics = 1; }
`)

export type Packed = { packed: Uint8Array }

/** The fields of all requests. `memory` is what the protocol calls private state. */
export interface Call {
  type?: string
  id?: string
  config?: Packed
  prior?: Packed
  planned?: Packed
  memory?: string
  stored?: { json: string }
  capabilities?: { writeOnly?: boolean }
}

const messageType = (name: string) => root.lookupType(root.get(name) ? name : 'Empty')

export function decodeCall(method: string, bytes: Uint8Array): Call {
  const type = messageType(`${method}In`)
  return type.toObject(type.decode(bytes))
}

export const encodeResult = (method: string, result: object): Uint8Array =>
  messageType(`${method}Out`).encode(result).finish()
