/** The used part of JSON Schema. */
export interface Schema {
  $ref?: string
  type?: string | string[]
  const?: unknown
  enum?: unknown[]
  anyOf?: Schema[]
  oneOf?: Schema[]
  properties?: Record<string, Schema>
  additionalProperties?: Schema | boolean
  required?: string[]
  items?: Schema
  minimum?: number
  maximum?: number
  pattern?: string
  minLength?: number
  maxLength?: number
  minItems?: number
  maxItems?: number
}

export interface Body {
  required?: boolean
  content?: Record<string, { schema?: Schema }>
}

export interface Operation {
  operationId?: string
  parameters?: { in: string; name: string; required?: boolean; schema?: Schema }[]
  requestBody?: Body
  responses: Record<string, Body>
}

export interface OpenApi {
  paths: Record<string, Record<string, Operation>>
  components?: { schemas?: Record<string, Schema> }
}

/** The alternatives of a schema, with references resolved and unions flattened. */
export function alternatives(document: OpenApi, schema: Schema): Schema[] {
  if (schema.$ref === undefined)
    return (schema.anyOf ?? schema.oneOf)?.flatMap(each => alternatives(document, each)) ?? [schema]
  const target = document.components?.schemas?.[schema.$ref.replace('#/components/schemas/', '')]
  if (target === undefined) throw new Error(`there is no schema ${schema.$ref}`)
  return alternatives(document, target)
}

/** Undefined when the schema does not list its values. */
export const valuesOf = (schema: Schema): unknown[] | undefined =>
  schema.enum ?? ('const' in schema ? [schema.const] : undefined)
