import { ApiError } from '../../core/api/errors.ts'
import { attribute, type El, elements, find, text } from '../../core/lib/xml.ts'
import type { DeploymentOption } from '../import/import.schema.ts'
import { listed, short } from '../import/source.rules.ts'
import { descendants, isTrue, textAt } from './envelope.rules.ts'

/** The virtual hardware of an OVF for one deployment option. */

/** Resource types of CIM_ResourceAllocationSettingData. */
export const TYPES = {
  cpu: 3,
  memory: 4,
  ide: 5,
  scsi: 6,
  nic: 10,
  floppy: 14,
  cd: 15,
  dvd: 16,
  disk: 17,
  storageExtent: 19,
  otherController: 20,
  serialPort: 21,
  logicalDisk: 31,
} as const

export interface Item {
  type: number
  /** The text of each element, by its name in lower case: exporters disagree on the case. */
  values: ReadonlyMap<string, string>
  attributes: Readonly<Record<string, string>>
  /** VMware's settings of the device, such as `backing.diskMode`. */
  settings: ReadonlyMap<string, string>
}

const MAX_OPTIONS = 100
const words = (list: string | undefined) => (list ?? '').split(/[\s,]+/).filter(Boolean)

/** True when an element belongs to all deployment options, or to this one. */
export function appliesTo(option: string | null, element: El): boolean {
  const options = words(attribute(element, 'configuration'))
  return options.length === 0 || (option !== null && options.includes(option))
}

export const isItem = ({ name }: El): boolean => /^(Item|StorageItem|EthernetPortItem)$/.test(name)

/** The sizes that an appliance offers, and the selected one: `wanted`, its default, or the first. */
export function deploymentOptionsOf(
  envelope: El,
  hardware: El | undefined,
  wanted: string | undefined,
): { options: DeploymentOption[]; selected: string | null } {
  const messages = new Map(elements(find(envelope, 'Strings'), 'Msg').map(msg => [attribute(msg, 'msgid'), text(msg)]))
  const wording = (parent: El, name: string) =>
    textAt(parent, name) ?? messages.get(attribute(find(parent, name), 'msgid') ?? '')?.trim()
  const declared = elements(find(envelope, 'DeploymentOptionSection'), 'Configuration').slice(0, MAX_OPTIONS)
  const undeclared = () => new Set(elements(hardware).flatMap(item => words(attribute(item, 'configuration'))))
  const options =
    declared.length > 0
      ? declared.map(each => {
          const id = attribute(each, 'id') ?? ''
          return {
            id,
            label: short(wording(each, 'Label') || id),
            description: short(wording(each, 'Description') ?? '', 600),
          }
        })
      : [...undeclared()].slice(0, MAX_OPTIONS).map(id => ({ id, label: short(id), description: '' }))
  const ids = options.map(({ id }) => id)
  if (wanted !== undefined && !ids.includes(wanted)) {
    const advice = ids.length === 0 ? 'It has only one size.' : `Choose one of: ${listed(ids)}.`
    throw new ApiError('invalid_request', `This VM has no deployment option "${short(wanted)}". ${advice}`, {
      details: { field: 'deploymentOption' },
    })
  }
  const preset = declared.find(each => isTrue(attribute(each, 'default')))
  return { options, selected: wanted ?? attribute(preset, 'id') ?? ids[0] ?? null }
}

export function itemFrom(element: El): Item {
  const values = new Map<string, string>()
  for (const child of elements(element)) {
    const [name, value] = [child.name.toLowerCase(), text(child)?.trim()]
    if (value && !values.has(name)) values.set(name, value)
  }
  const configs = elements(element).filter(({ name }) => /^(Extra)?Config$/.test(name))
  const settings = new Map(configs.map(each => [attribute(each, 'key') ?? '', attribute(each, 'value') ?? '']))
  return { type: Number(values.get('resourcetype')), values, attributes: element.attributes, settings }
}

/** An item for certain options refines the general one with its InstanceID; ranges (min, max) are not devices. */
export function itemsOf(hardware: El | undefined, option: string | null): Item[] {
  const items = elements(hardware)
    .filter(each => isItem(each) && appliesTo(option, each) && !/^m(in|ax)$/.test(attribute(each, 'bound') ?? ''))
    .map(itemFrom)
  const isGeneral = (item: Item) => words(item.attributes.configuration).length === 0
  const general = new Map(items.filter(isGeneral).map(item => [item.values.get('instanceid'), item]))
  general.delete(undefined)
  const overrides = new Map<Item, Map<string, string>>()
  const own = items.filter(item => {
    const base = isGeneral(item) ? undefined : general.get(item.values.get('instanceid'))
    if (base === undefined || (base.type !== item.type && !Number.isNaN(item.type))) return true
    const values = overrides.get(base) ?? new Map(base.values)
    for (const [name, value] of item.values) values.set(name, value)
    overrides.set(base, values)
    return false
  })
  return own.map(item => ({ ...item, values: overrides.get(item) ?? item.values }))
}

/** The default of each property, by its full key. */
export function propertiesOf(envelope: El, option: string | null): Map<string, string> {
  const properties = new Map<string, string>()
  for (const section of descendants(envelope, 'ProductSection')) {
    for (const property of elements(section, 'Property')) {
      const key = [attribute(section, 'class'), attribute(property, 'key'), attribute(section, 'instance')]
      const name = key
        .filter(Boolean)
        .map(part => short(part ?? '', 200))
        .join('.')
      const own = elements(property, 'Value').findLast(value => appliesTo(option, value))
      // The first one is that of the vApp, which the VM refers to.
      if (!properties.has(name)) properties.set(name, attribute(own ?? property, 'value') ?? '')
    }
  }
  return properties
}

const POWERS: Record<string, number> = { k: 10, m: 20, g: 30, t: 40 }

/** `byte * 2^20`, `byte*1024*1024`, or names such as `MegaBytes` and `GB`. NaN for an unknown unit. */
export function unitBytes(unit: string | undefined, otherwise: number): number {
  const compact = (unit ?? '').replace(/\s/g, '').toLowerCase()
  if (compact === '') return otherwise
  const [, prefix] = /^([kmgt])(?:i?b|(?:ilo|ega|iga|era|ibi|ebi)bytes?)$/.exec(compact) ?? []
  if (prefix !== undefined) return 2 ** (POWERS[prefix] ?? 0)
  const [first = '', ...factors] = compact.split('*')
  if (!/^(b|bytes?)$/.test(first)) return Number.NaN
  return factors.reduce((product, factor) => {
    const [base, exponent = 1] = factor.split('^')
    return product * Number(base) ** Number(exponent)
  }, 1)
}
