import { expect, test } from 'vitest'
import { type RedfishOptions, startRedfishServer } from '../../testing/redfish-server.ts'
import { openRedfish, type RedfishLogin, readFingerprint } from './redfish.ts'

const never = new AbortController().signal
const LOGIN = { user: 'fence', password: 'pä:ss word' }

function server(uuid: string) {
  const made = {
    uuid,
    state: 'On',
    powerState: (): string => made.state,
    setPower(power: 'on' | 'off') {
      made.state = power === 'on' ? 'On' : 'Off'
    },
  }
  return made
}

async function start(options: Partial<RedfishOptions> = {}) {
  const host = server('mine')
  const bmc = await startRedfishServer({ servers: [host], ...LOGIN, ...options })
  const login = { host: '127.0.0.1', port: bmc.port, fingerprint: bmc.fingerprint, ...LOGIN }
  const open = (change: Partial<RedfishLogin> = {}, signal = never) =>
    openRedfish({ ...login, ...change }, ({ uuid }) => uuid === 'mine', signal)
  return Object.assign(bmc, { host, login, open })
}

test.each<Partial<RedfishOptions>>([{}, { isIndirect: true, resetTypes: ['ForceOn', 'ForceOff'] }])(
  'powers a server off and on: %j',
  async options => {
    using bmc = await start(options)
    const session = await bmc.open()
    expect(session).toMatchObject({ identity: { uuid: 'mine', serial: '' }, power: 'on' })
    await session.setPower('off', never)
    expect(await session.readPower(never)).toBe('off')
    await expect(session.setPower('off', never)).rejects.toThrow('status 409: It is already off.')
    await session.setPower('on', never)
    expect(await session.readPower(never)).toBe('on')
  },
)

test('a server that is powering off is not off', async () => {
  using bmc = await start()
  bmc.host.state = 'PoweringOff'
  expect((await bmc.open()).power).toBe('changing')
})

test('of several servers, only the wanted one is powered off', async () => {
  const servers = [server('other'), server('mine')]
  using bmc = await start({ servers })
  await (await bmc.open()).setPower('off', never)
  expect(servers.map(({ state }) => state)).toEqual(['On', 'Off'])
  using foreign = await start({ servers: [server('a'), server('b')] })
  await expect(foreign.open()).rejects.toThrow('manages 2 servers, and none is this host')
})

test('nothing is sent to a BMC with another certificate', async () => {
  using bmc = await start()
  expect(await readFingerprint(bmc.login, never)).toBe(bmc.fingerprint)
  await expect(bmc.open({ fingerprint: 'AA:BB' })).rejects.toThrow('certificate of the BMC has changed')
  expect(bmc.requests).toBe(0)
})

test('a command whose time is over is not sent', async () => {
  using bmc = await start()
  await expect((await bmc.open()).setPower('off', AbortSignal.abort())).rejects.toThrow()
  expect(bmc.host.state).toBe('On')
})

test('errors say what to do', async () => {
  using bmc = await start({ resetTypes: ['On', 'GracefulShutdown'] })
  await expect(bmc.open({ password: 'wrong' })).rejects.toThrow('rejected the user name or password')
  await expect(bmc.open()).rejects.toThrow('cannot force this server off')
  bmc.isSilent = true
  await expect(bmc.open({}, AbortSignal.timeout(50))).rejects.toThrow(`is not responding on port ${bmc.port}`)
})
