import { join } from 'node:path'
import * as files from '../../../system/files/files.ts'
import { awaitRevalidation, flushConnections } from '../../../system/network/ovs-conntrack.ts'
import type { PlannedRouter } from '../routing.plan.ts'
import { obsoleteConnections, type Translation, translationsOf } from './translation.rules.ts'

/**
 * Returns a function that ends the connections whose translation has changed since its last call. What it has seen is kept
 * in `runDir`, which lasts as long as the connections do: through a restart of the service, but not through a reboot.
 */
export function createConnectionFlusher(runDir: string, isApplied: () => Promise<boolean>) {
  const file = join(runDir, 'translations.json')
  let known: string | undefined

  return async (routers: readonly PlannedRouter[], isHere: (hostId: string) => boolean): Promise<void> => {
    const translations = translationsOf(routers)
    const text = JSON.stringify(translations)
    known ??= await files.readText(file)
    if (text === known) return
    const gatewayIds = routers.flatMap(({ id, uplink }) => (uplink?.hostId && isHere(uplink.hostId) ? id : []))
    const before: Translation[] = JSON.parse(known ?? text)
    const obsolete = obsoleteConnections(before, translations, gatewayIds)
    // While the switch has the former flows, the next packet would restore a connection as it was.
    if (obsolete.length > 0 && !(await isApplied())) throw new Error('OVN is not applying changes to the switch')
    if (obsolete.length > 0) await awaitRevalidation()
    for (const match of obsolete) await flushConnections(match)
    await files.replaceFile(file, text)
    known = text
  }
}
