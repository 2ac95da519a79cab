import { type Resource, snakeCase, type Values } from '../resources/model.ts'
import { exampleFor } from '../resources/published-examples.ts'

/** Further tasks, by module and title. They continue its first example. */
const MORE: Record<string, Record<string, Values>> = {
  vm: {
    'Add a data disk, or expand it': { name: 'web', disks: [{ name: 'data', size_gib: 50 }] },
    'Change the memory, and restart the VM if necessary': { name: 'web', memory_mib: 4096, restart_if_required: true },
    'Create a clone, and leave it off': { name: 'web-2', clone: { vm_id: 'web' }, power: 'off' },
  },
}

/** The tasks that `ansible-doc` shows for the module of a resource, or for its info module. */
export function exampleTasks(resource: Resource, isInfo: boolean): Values[] {
  const { name, description, parent, identity, createPath, deletable } = resource
  const values = exampleFor(resource, (field, value) => [
    field.name,
    field.secret ? `{{ vault_${field.name} }}` : value,
  ])
  const keys = [parent, identity?.key].flatMap(key => (key ? snakeCase(key) : []))
  const selector = Object.fromEntries(keys.map(key => [key, values[key]]))
  if (isInfo) return [{ name: `Read ${description}`, [`limiquantix.core.${name}_info`]: selector, register: 'found' }]
  const tasks = {
    [`${createPath ? 'Create' : 'Configure'} ${description}`]: values,
    ...MORE[name],
    ...(deletable && { [`Remove ${description}`]: { ...selector, state: 'absent' } }),
  }
  return Object.entries(tasks).map(([title, options]) => ({ name: title, [`limiquantix.core.${name}`]: options }))
}
