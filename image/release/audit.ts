/**
 * `make audit`: lists the security fixes of Debian that an image lacks. Exits with 1 when it needs a release, and with 2
 * when that could not be determined.
 *
 * usage: audit.ts TRACKER [SBOM]    without the SBOM of a release, the image is built and checked
 */
import { spawnSync } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { ensureExtension } from '../extensions.ts'
import { messageOf } from '../report.ts'
import { findingsOf, type IsOlder, needsRelease, reportOf } from './audit.rules.ts'
import { builtComponents } from './components.ts'
import { type Sbom, sbomOf, sourcesOf } from './sbom.rules.ts'

/** The kernel has thousands of issues, but far fewer versions that fix them. */
const compared = new Map<string, boolean>()

/** Debian's ordering, from dpkg itself. */
export const isOlderInDebian: IsOlder = (a, b) => {
  const known = compared.get(`${a} ${b}`)
  if (known !== undefined) return known
  const { status, stderr, error } = spawnSync('dpkg', ['--compare-versions', '--', a, 'lt', b], { encoding: 'utf8' })
  if (status !== 0 && status !== 1) throw new Error(`dpkg cannot compare ${a} with ${b}: ${error?.message ?? stderr}`)
  compared.set(`${a} ${b}`, status === 0)
  return status === 0
}

async function jsonIn(path: string): Promise<unknown> {
  try {
    return JSON.parse(await readFile(path, 'utf8'))
  } catch (error) {
    throw new Error(`${path} cannot be read as JSON: ${messageOf(error)}`)
  }
}

async function sbomIn(path: string | undefined): Promise<Sbom> {
  if (!path) return sbomOf('', '', await builtComponents(await ensureExtension()))
  const sbom = (await jsonIn(path)) as Sbom | null
  if (sbom?.metadata?.component?.name !== 'limiquantix') throw new Error(`${path} is not the SBOM of a release`)
  return sbom
}

if (import.meta.main) {
  try {
    const [trackerFile, sbomFile] = process.argv.slice(2)
    if (!trackerFile) throw new Error("set TRACKER to a file with the JSON export of Debian's security tracker")
    const tracker = await jsonIn(trackerFile)
    const findings = findingsOf(sourcesOf(await sbomIn(sbomFile)), tracker, isOlderInDebian)
    console.log(reportOf(findings))
    if (findings.some(needsRelease)) process.exitCode = 1
  } catch (error) {
    console.error(`limiquantix: ${messageOf(error)}`)
    process.exitCode = 2
  }
}
