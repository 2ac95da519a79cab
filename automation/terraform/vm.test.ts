import { readFileSync, statSync } from 'node:fs'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/api-types.ts'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import type { ApiClient } from '../../tests/lib/api.ts'
import { withTerraform } from '../../tests/lib/automation/device-tools.ts'
import { lossyProxy } from '../../tests/lib/automation/lossy-proxy.ts'
import { createNetworks, EditRun } from '../../tests/lib/automation/random-edits.ts'
import { APPLY, PLAN, TOFU, Tofu } from '../../tests/lib/automation/tofu.ts'
import { accessTo, exampleOf } from '../../tests/lib/automation/workspace.ts'
import { SimService } from '../../tests/lib/service.ts'
import { until } from '../../tests/lib/wait.ts'
import { terraformSnippet } from './snippet.ts'

let service: SimService
let api: ApiClient
let tofu: Tofu

beforeAll(async () => {
  service = await SimService.start({ seed: 1 })
  api = await service.setUp()
  await createNetworks(api)
  tofu = await Tofu.open(await accessTo(api))
}, 600_000)
beforeEach(() => tofu.forget())
afterAll(async () => {
  tofu?.[Symbol.dispose]()
  await service?.stop()
})

const block = (type: string, name: string, ...lines: string[]) =>
  `resource "limiquantix_${type}" "${name}" {\n${[`name = "${name}"`, ...lines].join('\n')}\n}\n`
const configure = (...blocks: string[]) => tofu.write('main.tf', blocks.join(''))
const vm = (name: string) => api.get<Vm>(`/api/v1/vms/${name}`)
const ids = async (path: string) => (await api.get<{ items: Vm[] }>(`/api/v1/${path}`)).items.map(({ id }) => id).sort()

describe('the provider', { timeout: 300_000 }, () => {
  it('adds, grows and removes the right devices, and only deletes its own volumes', async () => {
    const volume = block('volume', 'precious', 'size_bytes = 1073741824')
    const attached = '{ volume_id = limiquantix_volume.precious.id }'
    const volumes = await ids('volumes')
    configure(
      volume,
      block(
        'vm',
        'devices',
        `disks = [{ name = "a", size_gib = 1 }, { name = "b", size_gib = 1, limits = { iops = 100 } }, ${attached}]`,
        'nics = [{ name = "front", network_id = "nat", mac = "52:54:00:AA:BB:CC", connected = false }]',
      ),
    )
    await tofu.apply()
    const [a, b, precious] = (await vm('devices')).config.disks
    configure(
      volume,
      block(
        'vm',
        'devices',
        `disks = [{ name = "c", size_gib = 2 }, { name = "b", size_gib = 3, pool_id = "shared" }, ${attached}]`,
        'accept_loss = ["data"]',
        'nics = [{ name = "back", network_id = "nat" }, { name = "front", network_id = "uplink" }]',
      ),
    )
    expect(await tofu.apply()).toContain('The disk a of devices will be deleted with its data')
    const { disks, nics } = (await vm('devices')).config
    expect(disks).toMatchObject([{ id: b?.id, sizeGiB: 3 }, { id: precious?.id }, { name: 'c' }])
    expect(disks[0]?.limits?.iops ?? 0).toBe(0)
    expect(disks[0]?.poolId).not.toBe(b?.poolId)
    expect(nics).toMatchObject([{ mac: '52:54:00:aa:bb:cc', connected: true }, { name: 'back' }])
    expect(await ids('volumes')).not.toContain(a?.volumeId)
    expect(await tofu.plan()).toContain('No changes.')
    configure(volume)
    await tofu.apply()
    expect(await ids('volumes')).toEqual([...volumes, precious?.volumeId].sort())
  })

  it('leaves the devices that were meant and shown after random edits', { timeout: 900_000 }, async () => {
    await new EditRun(api, withTerraform(tofu.resource('vm'), 'random'), 'random').run(3, 6)
  })

  it('carries the disks of a VM over to the one that replaces it', async () => {
    const volumes = await ids('volumes')
    const root = '{ name = "root", size_gib = 9, source_image_id = "debian-13-cloud" }'
    const rebuilt = (...more: string[]) =>
      configure(block('vm', 'rebuilt', `disks = [${root}, { size_gib = 1 }]`, ...more))
    const volumesOf = async () => (await vm('rebuilt')).config.disks.map(({ volumeId }) => volumeId)
    rebuilt()
    await tofu.apply()
    const [first, data] = await volumesOf()
    for (const options of [['-replace=limiquantix_vm.rebuilt'], []]) {
      if (options.length === 0) await tofu.run(TOFU, ['taint', 'limiquantix_vm.rebuilt'])
      expect((await tofu.run(TOFU, [...APPLY, ...options])).output).toContain('1 added, 0 changed, 1 destroyed')
      expect(await volumesOf()).toEqual([first, data])
    }
    rebuilt('accept_loss = ["data"]')
    await tofu.run(TOFU, [...APPLY, '-replace=limiquantix_vm.rebuilt'])
    expect(await volumesOf()).toEqual([expect.not.stringMatching(String(first)), data])
    await tofu.destroy()
    expect(await ids('volumes')).toEqual(volumes)
  })

  it('refuses to delete disks with create_before_destroy, which cannot carry them over', async () => {
    const generation = (name: string, serial: string, keepsVolumes: boolean) =>
      configure(`resource "limiquantix_vm" "rolled" {
        name = "${name}"
        serial_number = "${serial}"
        power = "off"
        keep_volumes = ${keepsVolumes}
        disks = [{ name = "data", size_gib = 1 }]
        lifecycle { create_before_destroy = true }
      }`)
    generation('blue', 'A', false)
    await tofu.apply()
    const blue = (await vm('blue')).config.disks[0]?.volumeId
    generation('green', 'B', true)
    expect(await tofu.failure(APPLY)).toContain('would delete the disk data (1 GiB), because the VM gets another name')
    generation('blue', 'A', true)
    await tofu.apply()
    generation('green', 'B', true)
    await tofu.apply()
    expect(await ids('volumes')).toContain(blue)
  })

  it('replaces nothing that depends on an address when a tag changes, and honours ignore_changes', async () => {
    const node = (tag: string) =>
      configure(
        block(
          'vm',
          'node',
          `tags = ["${tag}"]`,
          'disks = [{ size_gib = 1 }]',
          'nics = [{ network_id = "nat" }, { network_id = "uplink" }]',
          'cloud_init = { other_networks = [{ addresses = ["192.0.2.9/24"] }] }',
          'wait_for_address = true',
          'lifecycle { ignore_changes = [disks, nics] }',
        ),
        'resource "terraform_data" "bootstrap" { triggers_replace = limiquantix_vm.node.state.addresses[0] }',
      )
    node('a')
    await tofu.apply()
    node('b')
    expect(await tofu.apply()).toContain('0 added, 1 changed, 0 destroyed')
  })

  it('finds names in the project of a VM, and transfers the VM instead of replacing it', async () => {
    const lan = (projectId: string, vlan: number) =>
      api.post<{ id: string }>('/api/v1/networks', { name: 'lan', projectId, config: { type: 'bridged', vlan } })
    await api.post('/api/v1/projects', { name: 'acme' })
    const [own] = [await lan('acme', 71), await lan('default', 72)]
    await api.post('/api/v1/projects', { name: 'zenith', networkIds: [own.id] })
    const inProject = (name: string) =>
      configure(block('vm', 'tenant', `project_id = "${name}"`, 'power = "off"', 'nics = [{ network_id = "lan" }]'))
    inProject('acme')
    await tofu.apply()
    const { id } = await vm('acme:tenant')
    inProject('zenith')
    await tofu.apply()
    expect(await vm('zenith:tenant')).toMatchObject({ id, config: { nics: [{ networkId: own.id }] } })
  })

  it('undoes drift, resets removed arguments, restarts on request, and refuses a stale plan', async () => {
    configure(block('vm', 'drift', 'cpu_priority = "high"', 'protected = true', 'cloud_init = {}'))
    await tofu.apply()
    expect(await tofu.failure([...APPLY, '-destroy'])).toContain('drift is protected')
    const { state } = await vm('drift')
    expect(state.power).toBe('running')
    await api.change('PATCH', '/api/v1/vms/drift', { description: 'by hand' })
    configure(
      block('vm', 'drift', 'cloud_init = { password_wo = "new" }', 'secrets_version = 2', 'restart_if_required = true'),
    )
    await tofu.run(TOFU, [...PLAN, '-out=saved'])
    await api.change('PATCH', '/api/v1/vms/drift', { description: 'again' })
    expect(await tofu.failure([...APPLY, 'saved'])).toContain('description was changed on the host')
    await tofu.apply()
    const after = await vm('drift')
    expect(after.config).toMatchObject({
      description: '',
      cpuPriority: 'normal',
      protected: false,
      cloudInit: { hasPassword: true },
    })
    expect(after.state.power).toBe('running')
    expect(after.state.startedAt).not.toBe(state.startedAt)
  })

  it('gives a clone the settings of its source, apart from those that are configured', async () => {
    const network = (host: number) => `network = { addresses = ["192.0.2.${host}/24"] }`
    configure(
      block(
        'vm',
        'source',
        'template = true',
        'cpus = 3',
        'disks = [{ size_gib = 1 }]',
        'nics = [{ network_id = "uplink" }]',
        `cloud_init = { user = "ops", ${network(1)} }`,
      ),
      block(
        'vm',
        'copy',
        'clone = { vm_id = limiquantix_vm.source.id }',
        'disks = [{ name = "root", size_gib = 5 }]',
        `cloud_init = { ${network(2)} }`,
        'wait_for_address = true',
      ),
      // Not their number: the guest agent reports another one later.
      'output "has_address" { value = length(limiquantix_vm.copy.state.addresses) > 0 }',
    )
    await tofu.apply()
    const cloudInit = { user: 'ops', hostName: 'copy', network: { addresses: ['192.0.2.2/24'] } }
    expect((await vm('copy')).config).toMatchObject({ cpus: 3, disks: [{ name: 'root', sizeGiB: 5 }], cloudInit })
    expect(tofu.output('has_address')).toBe(true)
    expect(await tofu.plan()).toContain('No changes.')
  })

  it('reports mistakes in the plan', async () => {
    configure(block('vm', 'wrong', 'disks = [{ size_gib = 0 }]'))
    expect(await tofu.failure(PLAN)).toContain('disks[0].size_gib must be at least 1.')
    configure(block('vm', 'wrong', 'cpus = 3', 'pinned_cpus = "900-902"'))
    expect(await tofu.failure(PLAN)).toContain('The host refuses these settings')
  })

  it('creates everything once when responses are lost and lists lag', async () => {
    using proxy = await lossyProxy(api, ['vms', 'tasks'])
    configure(
      block('vm', 'lost', 'disks = [{ size_gib = 1 }]'),
      block('folder', 'lost'),
      block('token', 'lost', 'role = "viewer"', 'secret_in_state = true'),
      block('user', 'lost', 'role = "viewer"', 'password_wo = "a long password"'),
    )
    await tofu.apply(proxy.env)
    for (const kind of ['vm', 'folder', 'token'])
      expect(await ids(`${kind}s?exactName=lost`)).toEqual([tofu.instances(kind)[0]?.attributes.id])
    await api.as(String(tofu.instances('token')[0]?.attributes.secret)).get('/api/v1/vms')
    await tofu.destroy(proxy.env)
    expect(await ids('vms?exactName=lost')).toEqual([])
    expect(proxy.lost.size).toBeGreaterThan(8)
  })

  it('keeps the secrets of tokens out of the state', async () => {
    const file = tofu.write('monitoring.token', 'readable by all')
    const user = 'provider "limiquantix" {\nalias = "run"\ntoken = ephemeral.limiquantix_token.run.secret\n}\n'
    configure(exampleOf('terraform', 'tokens.tf'), user, block('folder', 'by-run', 'provider = limiquantix.run'))
    const before = await ids('tokens')
    await tofu.apply()
    expect(await ids('tokens')).toEqual([...before, tofu.instances('token')[0]?.attributes.id].sort())
    expect(JSON.stringify(await api.get('/api/v1/audit?limit=20'))).toMatch(/"who":"[^"]*deployment-\w{6}/)
    const secret = readFileSync(file, 'utf8')
    await api.as(secret).get('/api/v1/vms')
    expect(statSync(file).mode & 0o777).toBe(0o600)
    // All secrets have this prefix.
    expect(tofu.stateText).not.toContain(secret.slice(0, 4))
    expect(await tofu.plan()).toContain('No changes.')
  })

  it('has every VM in the state after an interruption', async () => {
    configure(
      'resource "limiquantix_vm" "many" {\ncount = 60\nname = format("many-%d", count.index)\nmemory_mib = 256\ndisks = [{ size_gib = 1 }]\n}',
    )
    const { child, ended } = tofu.start(TOFU, APPLY)
    await until('some exist', async () => (await ids('vms?name=many')).length > 12, {
      deadlineMs: 200_000,
      everyMs: 50,
    })
    child.kill('SIGINT')
    expect((await ended).status).toBe(1)
    expect(
      tofu
        .instances('vm')
        .map(each => each.attributes.id)
        .sort(),
    ).toEqual(await ids('vms?name=many'))
  })

  it('applies a snippet with its text unchanged, never adopts by name, and generates a configuration', async () => {
    const description = ['"Grüße"\\b\n', '$', '{1} $$', '{2} %{ if }'].join('')
    const body = {
      name: '1.web',
      description,
      disks: [{ sizeGiB: 9, imageId: 'debian-13-cloud' }],
      nics: [{ networkId: 'nat' }],
      cloudInit: { password: 'hidden' },
    }
    const snippet = terraformSnippet(document, { method: 'POST', path: '/api/v1/vms', body }) ?? ''
    expect(snippet).not.toContain('hidden')
    configure(snippet)
    const env = { TF_VAR__1_web_cloud_init_password: 'hidden' }
    await tofu.apply(env)
    const { id, config } = await vm('1.web')
    expect(config).toMatchObject({
      description,
      disks: [{ sourceImageId: expect.any(String) }],
      cloudInit: { hasPassword: true },
    })
    tofu.forget()
    expect(await tofu.failure(APPLY, env)).toContain(`import it with the id ${id}`)
    await api.change('PATCH', `/api/v1/vms/${id}`, { description: '' })
    configure('import {\nprovider = limiquantix\nto = limiquantix_vm.found\nid = "1.web"\n}')
    expect((await tofu.run(TOFU, [...PLAN, '-generate-config-out=found.tf'])).output).toMatch(
      /1 to import, 0 to add, 0 to change.*Remove host_id/,
    )
  })
})
