import { CLOSED, examples } from './examples.ts'
import { type Field, isValues, type Resource, type Values } from './model.ts'

const EXAMPLES = examples({
  file: 'tools.iso',
  address: '192.0.2.11',
  code: 'JOIN-CODE',
  siteAddress: 'hq.example.org',
  siteCode: 'PAIRING-CODE',
  certificate: '-----BEGIN CERTIFICATE-----...',
  key: 'KEY',
  sourceVmId: 'ID-OF-THE-SOURCE-VM',
  secondHostId: 'bravo',
  clients: '192.0.2.0/24',
})

/** Returns the key and the value with which a tool spells a field. */
type Spelling = (field: Field, value: unknown) => [string, unknown]

function spelled(fields: Field[], value: unknown, spell: Spelling): unknown {
  if (typeof value === 'string') return value.replace(CLOSED, 'server.example.org')
  if (Array.isArray(value)) return value.map(item => spelled(fields, item, spell))
  if (!isValues(value)) return value
  const entries = Object.entries(value).map(([name, inner]) => {
    const field = fields.find(each => each.name === name)
    return field ? spell(field, spelled(field.fields ?? [], inner, spell)) : [name, inner]
  })
  return Object.fromEntries(entries)
}

/** The example that the tests apply, with placeholders for what only their site has. */
export const exampleFor = ({ name, settings }: Resource, spell: Spelling) =>
  spelled(settings, EXAMPLES[name]?.values ?? {}, spell) as Values
