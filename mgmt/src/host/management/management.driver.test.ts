import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { managementContract } from './management.contract.ts'
import { createUplinkDriver } from './management.driver.linux.ts'
import { createSimManagement } from './management.driver.sim.ts'
import { planUplink } from './uplink.command.ts'

const ID = '01900000-0000-7000-8000-000000000001'
let dir: string
let calls: string[]
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'management-'))
  calls = []
})
afterEach(() => rmSync(dir, { recursive: true }))

describe('simulated', () => {
  const make = () => createSimManagement({ directory: dir })
  managementContract(make, ID, text => writeFileSync(join(dir, `${ID}.json`), text))

  it('shows the current addresses, and refuses an interface on request', async () => {
    const driver = make()
    await driver.apply(ID, { method: 'static', addresses: ['192.0.2.9/24'], dns: [] }, 30)
    expect(driver.addressesNow(ID)).toEqual(['192.0.2.9'])
    await driver.revert(ID)
    expect(driver.addressesNow(ID)).toBeUndefined()
    await expect(driver.apply(ID, { method: 'dhcp', card: 'error5031' }, 30)).rejects.toThrow('is not responding')
  })
})

describe('on files for limiquantix-uplink.service', () => {
  let restart = async () => void calls.push('restart')
  const make = () =>
    createUplinkDriver({
      stateDir: dir,
      runDir: join(dir, 'run'),
      restart: () => restart(),
      remember: async () => void calls.push('remember'),
      safety: {
        start: async seconds => void calls.push(`safety ${seconds}`),
        stop: async () => void calls.push('safe'),
      },
    })
  managementContract(make, ID, text => writeFileSync(join(dir, 'management-network.json'), text))

  it('has the safety timer before anything changes, until everything is complete', async () => {
    const driver = make()
    await driver.apply(ID, { method: 'dhcp', vlan: 7 }, 30)
    await driver.makePermanent(ID, { method: 'dhcp', vlan: 7 })
    expect(calls.splice(0)).toEqual(['safety 50', 'restart', 'remember', 'safe'])
    await driver.apply(ID, { method: 'dhcp' }, 30)
    await driver.revert(ID)
    expect(calls).toEqual(['safety 50', 'restart', 'restart', 'safe'])
  })

  it('writes the same plan as the command for this file, readable by root only', async () => {
    const file = join(dir, 'management-network.json')
    const bond = { mode: '802.3ad' as const, cards: ['eno1', '52:54:00:00:00:01'] }
    const addresses = ['192.0.2.7/24', '2001:db8::7/64']
    const rest = { gateway: '192.0.2.1', gateway6: '2001:db8::1', dns: ['192.0.2.53'] }
    await make().makePermanent(ID, { method: 'static', bond, vlan: 30, addresses, ...rest })
    const plan = readFileSync(join(dir, 'uplink.plan'), 'utf8')
    expect(plan.split('\n').filter(line => !line.startsWith('source '))).toEqual([
      ...['limiquantix-uplink 1', 'card eno1', 'card 52:54:00:00:00:01', 'bond 802.3ad', 'vlan 30', ''],
      ...['[Network]', 'DHCP=no', 'IPv6AcceptRA=no', 'LinkLocalAddressing=ipv6', 'LLMNR=no', 'MulticastDNS=no'],
      ...['Address=192.0.2.7/24', 'Address=2001:db8::7/64', 'DNS=192.0.2.53', ''],
      ...['[Route]', 'Gateway=192.0.2.1', 'GatewayOnLink=yes', ''],
      ...['[Route]', 'Gateway=2001:db8::1', 'GatewayOnLink=yes', ''],
      ...['[Link]', 'RequiredForOnline=routable', ''],
    ])
    expect(await planUplink(file)).toEqual({ stdout: plan, stderr: '', exitCode: 0 })
    expect(statSync(file).mode & 0o777).toBe(0o600)
    writeFileSync(file, '{')
    expect(await planUplink(file)).toEqual({ stdout: '', stderr: 'it is not valid JSON\n', exitCode: 1 })
  })

  it('reads the address from a file that a newer version wrote, and rolled back from', async () => {
    const config = { method: 'static' as const, addresses: ['192.0.2.7/24'], gateway: '192.0.2.1' }
    writeFileSync(join(dir, 'management-network.json'), JSON.stringify({ ...config, mtu: 9000 }))
    expect(await make().read(ID)).toEqual({ config: expect.objectContaining(config), state: { problem: null } })
  })

  it('reports the error of the unit', async () => {
    mkdirSync(join(dir, 'run'))
    writeFileSync(join(dir, 'run/uplink.problem'), 'There is no network interface eno9.\n')
    const before = restart
    restart = () => Promise.reject(new Error('job failed'))
    await expect(make().apply(ID, { method: 'dhcp', card: 'eno9' }, 30)).rejects.toThrow(
      'There is no network interface',
    )
    restart = before
    expect((await make().read(ID)).state.problem).toBe('There is no network interface eno9.')
  })
})
