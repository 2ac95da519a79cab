import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import { Ansible } from '../../tests/lib/automation/ansible.ts'
import { examples, SECRET } from '../../tests/lib/automation/examples.ts'
import { prepareSite, SITE_HOSTS, type Site } from '../../tests/lib/automation/site.ts'
import { SimService } from '../../tests/lib/service.ts'
import { resourcesOf } from '../resources/derive.ts'
import { snakeCase } from '../resources/model.ts'

const all = resourcesOf(document)
const resources = Object.keys(examples()).flatMap(kind => all.filter(({ name }) => name === kind))
let services: SimService[] = []
let site: Site
let ansible: Ansible

beforeAll(async () => {
  services = await Promise.all(SITE_HOSTS.map(each => SimService.start(each)))
  site = await prepareSite(services)
  ansible = await Ansible.open(site.env)
}, 600_000)

afterAll(async () => {
  ansible?.[Symbol.dispose]()
  await Promise.all(services.map(each => each.stop()))
})

async function changes(name: string, options: object): Promise<boolean | undefined> {
  const result = await ansible.module(name, options)
  expect(result.msg).toBeUndefined()
  expect(JSON.stringify(result)).not.toContain(SECRET)
  return result.changed
}

describe('the module', () => {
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
})
