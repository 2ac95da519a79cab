import { BASE, type Operation } from './openapi.ts'

/** Used between hosts, by browsers, or by commands that are written by hand. `lqx api` reaches them. */
const WITHOUT_COMMAND =
  /Pair(ing|ed)|^receive|Console$|^(copyRecords|listHeldRecords|getMemberKeyStatus|checkChains|compareChain|appendUpload|followEvents|runGuestCommand|openHostTerminal|getOpenApiDocument)$/

/** These need the session of a browser. */
const FOR_BROWSERS = /^\/api\/v1\/(session|account)(\/|$)/

/** Where the path gives a poor or ambiguous name. */
const NAMES: Record<string, string> = {
  getApiInfo: 'info',
  findSiteVms: 'site find-vms',
  listSiteDependents: 'site dependents',
  getTimeline: 'timeline',
  traceConnection: 'network trace',
  exportAuditLog: 'audit export',
  followLogEntries: 'host log follow',
  previewJoin: 'cluster preview-join',
  previewForcedQuorum: 'cluster preview-force-quorum',
  continueWithoutQuorum: 'cluster force-quorum',
  planInstallation: 'installation plan',
  setUpHost: 'setup run',
  uploadCertificate: 'certificate upload',
  getVmScreenshot: 'vm screenshot',
  checkImportWaveCutover: 'import-wave check-cutover',
  checkImportWaveReturn: 'import-wave check-return',
  getImportWaveScreenshot: 'import-wave screenshot',
  getVmwareCertificate: 'vmware-source certificate',
  getVmDiagnosis: 'vm diagnose',
  createVmViewerFile: 'vm viewer-file',
  getBackup: 'backup show',
  restoreBackup: 'backup restore',
  browseBackup: 'backup browse',
  bootTestBackup: 'backup boot-test',
  holdBackup: 'backup hold',
  releaseBackupHold: 'backup release-hold',
  getBootTestScreenshot: 'backup screenshot',
  getVmwareAssessment: 'vmware-source assess',
  getVmwareCapacity: 'vmware-source capacity',
  getVmwareWindowsScript: 'vmware-source windows-script',
  listDeletedItems: 'recycle-bin list',
  getDeletedItem: 'recycle-bin show',
  restoreDeletedItem: 'recycle-bin restore',
  deleteDeletedItem: 'recycle-bin purge',
  getUndoPeriod: 'recycle-bin undo-period',
  listSecrets: 'secret list',
  endSession: 'session end',
  readGuestFile: 'vm guest file read',
  writeGuestFile: 'vm guest file write',
}

const singular = (word: string) => word.replace(/ies$/, 'y').replace(/(?<!s)s$/, '')

export const isListing = ({ operationId }: Operation) => operationId.startsWith('list')

/** The paths that name several things: those that are listed, or are followed by an id. */
export const collectionsOf = (operations: Operation[]): Set<string> =>
  new Set(
    operations.flatMap(each => [
      ...(isListing(each) ? [each.path] : []),
      ...[...each.path.matchAll(/(?<!settings)\/\{/g)].map(({ index }) => each.path.slice(0, index)),
    ]),
  )

function verbOf(operation: Operation): string[] {
  const { method, path, operationId } = operation
  if (path.includes('/actions/')) return []
  if (method === 'GET') return [path.endsWith('/content') ? 'download' : isListing(operation) ? 'list' : 'show']
  return [{ PATCH: 'edit', PUT: 'set' }[method] ?? operationId.replace(/[A-Z].*/, '')]
}

/** `POST /vms/{id}/snapshots/{snapshotId}/actions/revert` is `vm snapshot revert`. */
export function wordsOf(operation: Operation, collections: Set<string>): string[] | undefined {
  const { path, operationId } = operation
  if (!path.startsWith(BASE) || FOR_BROWSERS.test(path) || WITHOUT_COMMAND.test(operationId)) return undefined
  const nouns = path
    .split('/')
    .map((part, at, parts) => (collections.has(parts.slice(0, at + 1).join('/')) ? singular(part) : part))
  const named = nouns.slice(BASE.split('/').length).filter(part => !/^(\{|actions$|content$)/.test(part))
  return NAMES[operationId]?.split(' ') ?? [...named, ...verbOf(operation)]
}

/** Names a parameter after the segment before it: `/vms/{id}` has a `vm`. */
export const parametersOf = (path: string): string[] =>
  [...path.matchAll(/([^/]+)\/\{/g)].map(([, segment = '']) => singular(segment))
