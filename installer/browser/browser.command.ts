import { claim } from '../tools/claim.ts'
import { readFacts, readMedium, toolsFor } from '../tools/index.ts'
import { interruptible } from '../tools/interrupt.ts'
import { BrowserFiles } from './files.ts'
import { installFromBrowser } from './install.ts'

/**
 * Installation for the management service of a live system, in a separate unit, because the service must not write to
 * disks. `look` inspects the medium, `run` installs. Returns the exit code.
 */
export async function serveBrowser(verb: string, directory: string): Promise<number> {
  const files = new BrowserFiles(directory)
  await files.prepare()
  if (verb === 'look') {
    const { image, machine } = await readFacts(await readMedium())
    await files.putFacts({ image: { ...image, sectorBytes: [...image.sectorBytes] }, machine })
    return 0
  }
  if (verb !== 'run') return 2
  const request = await files.takeRequest()
  if (request === undefined) return 2
  const medium = await readMedium()
  const outcome = await installFromBrowser(request, {
    facts: () => readFacts(medium),
    tools: toolsFor(medium),
    claim: () => claim(),
    interruptible,
    put: files.putStatus,
    putRecoveryKey: files.putRecoveryKey,
  })
  return outcome.phase === 'succeeded' ? 0 : 1
}
