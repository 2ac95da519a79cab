import { afterAll, beforeAll, expect, it } from 'vitest'
import { resourcesOf } from '../../../automation/resources/derive.ts'
import { examples, SECRET } from '../../../automation/resources/examples.ts'
import { snakeCase } from '../../../automation/resources/model.ts'
import document from '../../../mgmt/openapi.json' with { type: 'json' }
import { Ansible } from './ansible.ts'
import type { Site } from './site.ts'

/** Takes the example of each kind through its life with Ansible. */
export function everyModule(prepare: () => Promise<Site>, except: readonly string[] = []): void {
  const all = resourcesOf(document).filter(({ name }) => !except.includes(name))
  const resources = Object.keys(examples()).flatMap(kind => all.filter(({ name }) => name === kind))
  let site: Site
  let ansible: Ansible

  beforeAll(async () => {
    site = await prepare()
    ansible = await Ansible.open(site.env)
  }, 600_000)

  afterAll(() => ansible?.[Symbol.dispose]())

  async function changes(name: string, options: object): Promise<boolean | undefined> {
    const result = await ansible.module(name, options)
    expect(result.msg).toBeUndefined()
    expect(JSON.stringify(result)).not.toContain(SECRET)
    return result.changed
  }

  it.each(resources)('$name creates, changes, and then finds nothing to do', async ({ name }) => {
    const { values = {}, change } = site.examples[name] ?? {}
    // These stay off: one needs real hosts, and the other would lock the test's own session.
    expect(await changes(name, values)).toBe(!['high_availability', 'two_factor_settings'].includes(name))
    if (change) expect(await changes(name, { ...values, ...change })).toBe(true)
    expect(await changes(name, { ...values, ...change, _ansible_check_mode: true })).toBe(false)
  })

  it.each(resources.filter(each => each.deletable).reverse())('$name deletes', async ({ name, parent, identity }) => {
    const keys = [parent, identity?.key].flatMap(key => (key ? snakeCase(key) : []))
    const selector = Object.fromEntries(keys.map(key => [key, site.examples[name]?.values[key]]))
    expect(await changes(name, { ...selector, state: 'absent' })).toBe(true)
    expect(await ansible.module(`${name}_info`, selector)).toMatchObject({ resources: [] })
  })
}
