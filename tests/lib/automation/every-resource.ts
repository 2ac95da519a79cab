import { afterAll, beforeAll, expect, it } from 'vitest'
import { resourcesOf } from '../../../automation/resources/derive.ts'
import { SECRET } from '../../../automation/resources/examples.ts'
import { type Field, isValues, itemsOf, snakeCase, type Values } from '../../../automation/resources/model.ts'
import { attributeName } from '../../../automation/terraform/attributes.ts'
import document from '../../../mgmt/openapi.json' with { type: 'json' }
import { taskDone } from '../tasks.ts'
import type { Site } from './site.ts'
import { Tofu } from './tofu.ts'

export function asArguments(fields: Field[], value: unknown): unknown {
  if (Array.isArray(value)) return value.map(item => asArguments(fields, item))
  if (!isValues(value)) return value
  const entries = Object.entries(value).map(([name, inner]) => {
    const field = fields.find(each => each.name === name)
    return [field ? attributeName(field) : name, asArguments(field?.fields ?? [], inner)]
  })
  return Object.fromEntries(entries)
}

/** Takes the example of each kind through its life with OpenTofu. */
export function everyResource(prepare: () => Promise<Site>, except: readonly string[] = []): void {
  const resources = resourcesOf(document).filter(({ name }) => !except.includes(name))
  let site: Site
  let tofu: Tofu

  beforeAll(async () => {
    site = await prepare()
    tofu = await Tofu.open(site.env)
  }, 600_000)

  afterAll(() => tofu?.[Symbol.dispose]())

  function configure(isChanged: boolean, more: Values = {}): void {
    const blocks = resources.map(({ name, settings }) => {
      const { values, change, after = [] } = site.examples[name] ?? {}
      const order = name === 'cluster_member' ? [] : ['cluster_member', ...after]
      // An imported token has no secret to keep.
      const secret = name === 'token' && !('import' in more) && { secret_in_state: true }
      const block = {
        ...values,
        ...secret,
        ...(isChanged && change),
        depends_on: order.map(each => `limiquantix_${each}.it`),
      }
      return [`limiquantix_${name}`, { it: asArguments(settings, block) }]
    })
    tofu.write('main.tf.json', JSON.stringify({ resource: Object.fromEntries(blocks), ...more }, undefined, 1))
  }

  const attributes = (name: string) => tofu.instances(name)[0]?.attributes ?? {}

  it('is created, and then has no difference', async () => {
    configure(false)
    expect(await tofu.apply()).toContain(`${resources.length} added`)
    expect(await tofu.plan()).toContain('No changes.')
    expect(await site.api.get('/api/v1/vms/web')).toMatchObject({
      config: { cloudInit: { user: 'ops', hasPassword: true } },
      state: { power: 'running' },
    })
    await site.api.as(String(attributes('token').secret)).get('/api/v1/vms')
  })

  it('keeps its secrets out of the state', () => {
    const hidden = resources.flatMap(({ name }) => tofu.instances(name)).map(each => atob(each.private))
    expect([tofu.stateText, ...hidden].join()).not.toMatch(new RegExp(`${SECRET}|PRIVATE`))
  })

  it('is changed in place', async () => {
    configure(true)
    const changes = resources.filter(({ name }) => site.examples[name]?.change).length
    expect(await tofu.apply()).toContain(`0 added, ${changes} changed, 0 destroyed`)
    expect(await tofu.plan()).toContain('No changes.')
  })

  it('is read by a data source, and imported without a difference', async () => {
    const selectors = resources.map(({ name, parent, identity }) => {
      const values = attributes(name)
      const keys = [...(parent ? [snakeCase(parent)] : []), ...(identity ? ['name' in values ? 'name' : 'id'] : [])]
      return [`limiquantix_${name}`, Object.fromEntries(keys.map(key => [key, values[key]]))] as const
    })
    configure(true, {
      import: selectors.map(([type, keys]) => ({ to: `${type}.it`, id: Object.values(keys).join('/') || 'current' })),
      data: { ...Object.fromEntries(selectors.map(([type, it]) => [type, { it }])), limiquantix_hosts: { all: {} } },
      output: { read: { value: `\${[data.limiquantix_vm.it.cpus, length(data.limiquantix_hosts.all.items)]}` } },
    })
    tofu.forget()
    const output = await tofu.apply()
    expect(output.match(/\S+ (will be updated|must be replaced)/g)).toBeNull()
    expect(output).toContain(`${resources.length} imported, 0 added, 0 changed, 0 destroyed`)
    expect(tofu.output('read')).toEqual([3, 3])
  })

  it('is destroyed', async () => {
    // An imported VM keeps its disks, so its guest would be asked to shut down, and it has none.
    await taskDone(site.api, await site.api.post('/api/v1/vms/web/actions/stop'))
    configure(true)
    const listed = resources
      .filter(each => each.createPath && !each.parent)
      .map(each => ({ ...each, id: attributes(each.name).id }))
    expect(await tofu.destroy()).toContain(`${resources.length} destroyed`)
    for (const { list, idKey, id, name } of listed) {
      const items = async () => itemsOf((await site.api.get<Values>(`/api/v1${list?.path}`))[list?.key ?? ''])
      const ids = async () => (await items()).map(item => item[idKey])
      // A list can lag behind the other hosts.
      await expect.poll(ids, { message: name }).not.toContain(id)
    }
  })
}
