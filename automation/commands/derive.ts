import { type Field, fieldsOf } from './fields.ts'
import { collectionsOf, parametersOf, wordsOf } from './names.ts'
import { type ApiDocument, BASE, JSON_TYPE, type Operation, operationsOf, propertiesOf, variantsOf } from './openapi.ts'

/** What `lqx` needs to know about an operation. */
export interface CommandSpec {
  id: string
  /** Absent if it has no command of its own. */
  words: string[] | undefined
  summary: string
  description: string | undefined
  method: string
  /** Without `/api/v1`. */
  path: string
  parameters: string[]
  query: Field[]
  fields: Field[]
  sends: 'json' | 'file' | undefined
  returns: 'json' | 'file' | 'events'
  /** The largest page, if it has pages. */
  pageSize: number | undefined
  needsEtag: boolean
  /** It must not be repeated after a lost response. */
  once: boolean
  /** It is confirmed first. */
  destroys: boolean
}

const DESTROYS =
  /^(delete|remove|wipe|release|format|revertTo|failOver|reverse|undo\w+Failover|allowVmStarts|migrateVmToSite|cutOver|returnImportWave|restore(?!DeletedItem)|repeatGuest|replaceBoot|startInstallation|continueWithoutQuorum)/

function specOf(document: ApiDocument, operation: Operation, collections: Set<string>): CommandSpec {
  const { operationId: id, summary, description, method, path, parameters = [], requestBody } = operation
  const parameter = (name: string) => parameters.find(each => each.name === name)
  const isPaged = parameter('pageToken') !== undefined
  const query = parameters
    .filter(each => each.in === 'query' && !(isPaged && ['limit', 'pageToken'].includes(each.name)))
    .map(({ name, schema, description, required = false }) => ({
      name,
      required,
      schema: { ...schema, ...(description && { description }) },
    }))
  const body = requestBody?.content[JSON_TYPE]?.schema
  const fields = body ? fieldsOf(document, propertiesOf(variantsOf(document, body))) : []
  const distinct = (field: Field) =>
    fields.some(({ flag }) => flag === field.flag) ? { ...field, flag: `via-${field.flag}` } : field
  const [returned = JSON_TYPE] = Object.keys(operation.responses[200]?.content ?? {})
  return {
    id,
    words: wordsOf(operation, collections),
    summary,
    description,
    method,
    path: path.replace(BASE, ''),
    parameters: parametersOf(path),
    query: fieldsOf(document, query).map(distinct),
    fields,
    sends: requestBody && (body ? 'json' : 'file'),
    returns: returned === JSON_TYPE ? 'json' : returned === 'text/event-stream' ? 'events' : 'file',
    pageSize: isPaged ? (parameter('limit')?.schema.maximum ?? 100) : undefined,
    needsEtag: parameter('If-Match')?.required === true,
    once: method === 'POST' && parameter('Idempotency-Key') === undefined,
    destroys: DESTROYS.test(id),
  }
}

export function deriveCommands(document: ApiDocument): CommandSpec[] {
  const operations = operationsOf(document)
  const collections = collectionsOf(operations)
  return operations.map(operation => specOf(document, operation, collections))
}

/** The operation of a request, and the values of its path parameters. */
export function matchRequest(specs: CommandSpec[], method: string, path: string) {
  const parts = path
    .replace(/^\/?(api\/v1\b\/?)?/, '/')
    .replace(/\/?(\?.*)?$/, '')
    .split('/')
  const matches = specs.flatMap(spec => {
    const template = spec.path.split('/')
    const isParameter = (at: number) => template[at]?.startsWith('{')
    const fits = template.length === parts.length && parts.every((part, at) => isParameter(at) || part === template[at])
    return fits && spec.method === method
      ? { spec, values: parts.filter((_, at) => isParameter(at)).map(decodeURIComponent) }
      : []
  })
  return matches.sort((a, b) => a.values.length - b.values.length)[0]
}

/** The `name` of a new resource is an argument: `lqx vm create web`. */
export const nameFieldOf = ({ method, fields }: CommandSpec): Field | undefined =>
  method === 'POST' ? fields.find(({ flag, required }) => flag === 'name' && required) : undefined
