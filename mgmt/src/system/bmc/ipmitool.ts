import { ExecError, exec } from '../exec.ts'
import type { Login, Power, Session } from './session.ts'

/** IPMI 2.0 over the network. */

/** Both are encrypted. ipmitool can ask which one a BMC has, but loses seconds on those that do not answer that. */
const [SHA256, SHA1] = ['17', '3']
const GET_SYSTEM_GUID = ['raw', '0x06', '0x37']

const NO_RESPONSE = /Get Auth Capabilities error/
const WRONG_LOGIN = /RAKP 2 HMAC is invalid|unauthorized name/
const stderrOf = (error: unknown) => (error instanceof ExecError ? error.stderr : '')

function explain(error: unknown, { host, port }: Login): Error {
  const stderr = stderrOf(error)
  const describe = () => {
    if (/Address lookup for .* failed/.test(stderr)) return `The name ${host} cannot be resolved.`
    if (WRONG_LOGIN.test(stderr)) return 'The BMC rejected the user name or password.'
    if (!(error instanceof ExecError) || error.aborted || error.timedOut || NO_RESPONSE.test(stderr))
      return `${host} is not responding on UDP port ${port}. Check the address, and enable IPMI over LAN in the BMC.`
    if (/unauthorized role|Set Session Privilege Level|Power Control.*Insufficient privilege/.test(stderr))
      return 'The user may not control the power. Give it the IPMI privilege Operator in the BMC.'
    if (/open session response.*(algorithm|cipher)/.test(stderr))
      return 'The BMC accepts neither cipher suite 17 nor 3. Enable one of them in its settings.'
    return `The IPMI request failed: ${stderr.trim().split('\n').at(-1) || error.message}`
  }
  return new Error(describe(), { cause: error })
}

/** The 16 bytes in the order in which they were sent, which differs between manufacturers. */
function parseGuid(stdout: string): string {
  const hex = stdout.replace(/\s/g, '')
  return /^[0-9a-f]{32}$/.test(hex) ? hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-') : ''
}

function parsePower(stdout: string): Power {
  const [, power] = /^Chassis Power is (on|off)$/m.exec(stdout) ?? []
  return power === 'on' || power === 'off' ? power : 'changing'
}

export async function openIpmi(login: Login, signal: AbortSignal, run = exec): Promise<Session> {
  const { host, port, user, password } = login
  let suite = SHA256
  const send = async (command: readonly string[], signal: AbortSignal) => {
    const target = ['-I', 'lanplus', '-H', host, '-p', String(port), '-U', user, '-L', 'OPERATOR', '-C', suite]
    // Only with -v does it tell a wrong password from a BMC that is not responding.
    const args = [...target, '-E', '-N', '1', '-R', '2', '-v', ...command]
    return (await run('ipmitool', args, { env: { IPMITOOL_PASSWORD: password }, signal })).stdout
  }
  const readPower = async (signal: AbortSignal) => parsePower(await send(['chassis', 'power', 'status'], signal))
  const fail = (error: unknown) => Promise.reject(explain(error, login))

  const power = await readPower(signal)
    .catch(error => {
      if (signal.aborted || [NO_RESPONSE, WRONG_LOGIN].some(pattern => pattern.test(stderrOf(error)))) throw error
      suite = SHA1
      return readPower(signal)
    })
    .catch(fail)
  // The command is optional: a completion code means that the BMC does not have it.
  const uuid = await send(GET_SYSTEM_GUID, signal).then(parseGuid, error =>
    /cmd=0x37 rsp=0x/.test(stderrOf(error)) ? '' : fail(error),
  )
  return {
    identity: { uuid, serial: '' },
    power,
    readPower: signal => readPower(signal).catch(fail),
    setPower: async (power, signal) => void (await send(['chassis', 'power', power], signal).catch(fail)),
  }
}
