import { stringify } from 'yaml'
import { type Field, hasSecret, type Resource, type Setting, setting, type Values } from '../resources/model.ts'
import { PLAIN_USER_DATA } from '../resources/vm.ts'
import { exampleTasks } from './examples.ts'

const TYPES = { string: 'str', integer: 'int', number: 'float', boolean: 'bool', object: 'dict', json: 'raw' }

/** In this version, `off` without quotes is a boolean. */
const YAML_OF_ANSIBLE = { version: '1.1' } as const

const choice = (key: string, description: string, choices: string[], more: Partial<Setting> = {}) =>
  setting(key, 'string', description, { limits: { choices }, ...more })

const DEVICE_STATES: Record<string, Field> = {
  disks: choice('state', '`absent` deletes the disk with its data, `detached` keeps its volume', [
    'present',
    'absent',
    'detached',
  ]),
  nics: choice('state', '`absent` removes the network adapter', ['present', 'absent']),
}

const KEEP_VOLUMES =
  'whether volumes are kept when the VM is deleted. If omitted, only those that were attached by `volume_id` or in the UI are'

/** Ansible remembers nothing, so a task has to say what is to be removed. */
function withRemovals(vm: Resource): Resource {
  const settings = vm.settings.map(each => {
    const state = DEVICE_STATES[each.key]
    if (each.key === 'keepVolumes') return { ...each, description: KEEP_VOLUMES }
    const fields = each.fields?.filter(({ key }) => key !== PLAIN_USER_DATA.key)
    return fields ? { ...each, fields: state ? [...fields, state] : fields } : each
  })
  return { ...vm, settings }
}

function describe({ description, name, required, reference, variant, default: preset }: Field): string[] {
  const text = (description ?? name.replaceAll('_', ' ')).replace(/`([^`]+)`/g, 'C($1)')
  return [
    `${text.charAt(0).toUpperCase()}${text.slice(1)}.`,
    ...(reference ? [`Refers to ${reference}, by name or id.`] : []),
    ...(variant ? [`Only if C(${variant.key}) is ${variant.values.join(' or ')}.`] : []),
    ...(required ? ['Required for a new resource.'] : []),
    ...(preset === undefined || preset === null ? [] : [`Initially C(${JSON.stringify(preset)}).`]),
  ]
}

/** No option has a default, or a task that sets the CPUs would reset the memory. */
function optionsOf(fields: Field[], use: 'documentation' | 'validation', required: unknown[] = []): Values {
  const optionOf = (field: Field) => {
    const type = field.key === 'file' ? 'path' : TYPES[field.type]
    return {
      ...(use === 'documentation' ? { description: describe(field) } : { no_log: field.secret === true }),
      ...(field.list ? { type: 'list', elements: type } : { type }),
      ...(required.includes(field.key) && { required: true }),
      ...(field.type !== 'boolean' && field.limits?.choices && { choices: field.limits.choices }),
      ...(field.fields && { [use === 'documentation' ? 'suboptions' : 'options']: optionsOf(field.fields, use) }),
    }
  }
  return Object.fromEntries(fields.filter(each => !each.computed).map(each => [each.name, optionOf(each)]))
}

const ON_MISMATCH = choice(
  'onMismatch',
  'what happens if it exists, but was created from another image or file; `warn` by default',
  ['warn', 'fail'],
)

function controlsOf({ name: kind, settings, deletable, identity }: Resource): Field[] {
  const resettable = settings
    .filter(each => each.update && each.from && (each.nullable || (each.wrapped && !each.required)))
    .map(({ name }) => name)
  const secrets =
    'a new secret alone is only sent with `always`. The `user_data` of a VM is compared, unless this is `on_create`'
  return [
    ...(identity ? [setting('id', 'string', 'selects an existing resource, for example to rename it')] : []),
    ...(deletable ? [choice('state', 'whether it exists; `present` by default', ['present', 'absent'])] : []),
    ...(resettable.length > 0 ? [choice('reset', 'options to unset', resettable, { list: true })] : []),
    ...(settings.some(hasSecret) ? [choice('updateSecrets', secrets, ['on_create', 'always'])] : []),
    ...(['vm', 'image'].includes(kind) ? [ON_MISMATCH] : []),
  ]
}

function moduleOf(resource: Resource, isInfo: boolean): [name: string, source: string] {
  const name = isInfo ? `${resource.name}_info` : resource.name
  const selectors = [resource.parent, resource.identity?.key]
  const fields = isInfo
    ? resource.settings.filter(({ key }) => selectors.includes(key)).map(each => ({ ...each, required: false }))
    : [...resource.settings, ...controlsOf(resource)]
  const listsAll = resource.list && !resource.list.path.includes('{parent}')
  const required = isInfo ? [!listsAll && resource.parent] : selectors
  const documentation = {
    module: name,
    short_description: `${isInfo ? 'Read' : 'Manage'} ${resource.description}`,
    description: [
      isInfo ? 'Changes nothing.' : 'Options that are omitted keep their values. Supports check and diff mode.',
    ],
    extends_documentation_fragment: ['limiquantix.core.connection'],
    options: optionsOf(fields, 'documentation', required),
  }
  const description = 'The id, the settings, and what the host observes in C(state).'
  const returned = isInfo
    ? { resources: { description, type: 'list', elements: 'dict', returned: 'always' } }
    : { [name]: { description, type: 'dict', returned: 'if it exists' } }
  const model = { resource, isInfo, options: optionsOf(fields, 'validation', required) }
  const examples = exampleTasks(resource, isInfo).map(task => stringify([task], YAML_OF_ANSIBLE))
  // A JSON string is a Python string too.
  const source = [
    '#!/usr/bin/python',
    '# Generated from the OpenAPI document.',
    'from ..module_utils.runner import run_resource',
    `DOCUMENTATION = ${JSON.stringify(stringify(documentation, YAML_OF_ANSIBLE))}`,
    `EXAMPLES = ${JSON.stringify(examples.join('\n'))}`,
    `RETURN = ${JSON.stringify(stringify(returned))}`,
    'if __name__ == "__main__":',
    `    run_resource(${JSON.stringify(JSON.stringify(model))})\n`,
  ]
  return [name, source.join('\n')]
}

/** The Python source of a module and an info module for each resource. */
export const generatedModules = (resources: Resource[]): [name: string, source: string][] =>
  resources
    .map(each => (each.name === 'vm' ? withRemovals(each) : each))
    .flatMap(each => [moduleOf(each, false), moduleOf(each, true)])
