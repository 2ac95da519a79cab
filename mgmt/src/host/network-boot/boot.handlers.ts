import { z } from 'zod'
import { fillAnswers } from '../../../../installer/answers.fill.ts'
import { diskScript, identifyScript, installScript, WAIT_ATTEMPTS, waitScript } from './boot.scripts.ts'
import type { BootHandlers } from './boot.server.ts'
import type { MachineList } from './machines.ts'
import type { BootSystem } from './pxe.driver.ts'
import { factsOf, normalMac } from './pxe.rules.ts'
import type { UnassignedMachineAction } from './pxe.schema.ts'

const Report = z.object({
  event: z.enum(['started', 'progress', 'succeeded', 'failed']),
  percent: z.number().min(0).max(100).transform(Math.round),
  message: z.string(),
})

export interface BootContext {
  /** Base URL of this server. */
  base: string
  system: BootSystem
  machines: MachineList
  unassigned(): UnassignedMachineAction
  isNeighbour(address: string, mac: string): Promise<boolean>
  onError(error: unknown): void
}

const TOKEN = /^\/(answers|report)\/([A-Za-z0-9_-]{43})$/

/** HTTP handlers for machines that boot over the network. Answer files are only served here. */
export function bootHandlers({ base, system, machines, unassigned, isNeighbour, onError }: BootContext): BootHandlers {
  const script = async (query: URLSearchParams, caller: string): Promise<string> => {
    const requestedMac = query.get('mac')
    if (requestedMac === null) return identifyScript(base)
    const mac = normalMac(requestedMac)
    if (mac === undefined) return diskScript('the request contains no MAC address.')
    // The answer file and the installation's reports belong to the machine with this MAC address, so the claim in the
    // request is not enough.
    if (machines.isAssigned(mac) && !(await isNeighbour(caller, mac))) {
      return diskScript(`this request does not come from ${mac} on the network of the host: no answer file is served.`)
    }
    const own = await machines.recordRequest(mac, factsOf(query), caller)
    if (own?.status === 'assigned') return installScript(system, `${base}/answers/${await machines.newToken(mac)}`)
    if (own !== undefined) return diskScript(`this machine is listed as ${own.status}.`)
    if (unassigned() === 'install') return installScript(system, undefined)
    const attempt = Number(query.get('try') ?? 0)
    if (unassigned() === 'wait' && attempt >= 0 && attempt < WAIT_ATTEMPTS)
      return waitScript(base, mac, Math.floor(attempt))
    return diskScript('no answer file is assigned to this machine.')
  }

  return {
    onError,
    async get(url, caller) {
      if (url.pathname === '/boot.ipxe') return { text: await script(url.searchParams, caller) }
      const [, kind, token = ''] = TOKEN.exec(url.pathname) ?? []
      if (kind === 'answers') {
        const own = await machines.fetchAnswerFile(token)
        if (own === undefined || own.answers === null) return undefined
        return { text: fillAnswers(own.answers, { hostName: own.hostName, webhook: `${base}/report/${token}` }) }
      }
      const file = system.files.get(url.pathname.slice(1))
      return file && { file }
    },
    async post(url, body) {
      const [, kind, token = ''] = TOKEN.exec(url.pathname) ?? []
      if (kind !== 'report') return false
      let value: unknown
      try {
        value = JSON.parse(body)
      } catch {
        return false
      }
      const report = Report.safeParse(value)
      return report.success && (await machines.report(token, report.data))
    },
  }
}
