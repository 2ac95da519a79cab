import { expect, test } from 'vitest'
import { ExecError, type Run } from '../exec.ts'
import { openIpmi } from './ipmitool.ts'

const never = new AbortController().signal
const LOGIN = { host: '2001:db8::7', port: 623, user: 'fence', password: 'secret' }
const NO_SESSION = 'Error: Unable to establish IPMI v2 / RMCP+ session'

/** An ipmitool that fails with the text that `stderrOf` returns for its arguments. */
function tool(stderrOf: (args: string) => string | undefined) {
  const calls: string[] = []
  const run: Run = async (command, list, options) => {
    const args = list.join(' ')
    calls.push(args)
    expect([args.includes('secret'), options?.env]).toEqual([false, { IPMITOOL_PASSWORD: 'secret' }])
    const stderr = stderrOf(args)
    if (stderr !== undefined) throw new ExecError({ command, reason: 'failed', stderr })
    const stdout = args.includes('raw') ? ' 00 11 22 33 44 55 66 77 88 99 aa bb cc dd ee ff\n' : 'Chassis Power is on\n'
    return { stdout, stdoutBytes: Buffer.from(stdout), stderr: '' }
  }
  return { calls, open: () => openIpmi(LOGIN, never, run) }
}

test('prefers cipher suite 17, and keeps to 3 for a BMC without it', async () => {
  const refusal = `Error in open session response message : invalid authentication algorithm\n\n${NO_SESSION}`
  const { calls, open } = tool(args => (args.includes('-C 17') ? refusal : undefined))
  const session = await open()
  expect(session).toMatchObject({ power: 'on', identity: { uuid: '00112233-4455-6677-8899-aabbccddeeff' } })
  await session.setPower('off', never)
  expect(calls.map(args => /-C (\d+)/.exec(args)?.[1])).toEqual(['17', '3', '3', '3'])
})

test('a BMC without the command has no UUID, unlike one that stops responding', async () => {
  const failingWith = (stderr: string) => tool(args => (args.includes('raw') ? stderr : undefined)).open()
  const unknown = 'Unable to send RAW command (channel=0x0 netfn=0x6 lun=0x0 cmd=0x37 rsp=0xc1): Invalid command'
  expect((await failingWith(unknown)).identity.uuid).toBe('')
  await expect(failingWith('Get Auth Capabilities error')).rejects.toThrow('is not responding on UDP port 623')
})

test.each(['> RAKP 2 HMAC is invalid', 'RAKP 2 message indicates an error : unauthorized name'])(
  'a wrong login is tried only once: %s',
  async stderr => {
    const { calls, open } = tool(() => `${stderr}\n${NO_SESSION}`)
    await expect(open()).rejects.toThrow('rejected the user name or password')
    expect(calls).toHaveLength(1)
  },
)
