import { expect, test } from 'vitest'
import { VmAction } from '../../mgmt/src/model/vms/vm.schema.ts'
import { OPERATIONS } from '../../mgmt/src/testing/walk/operations.ts'
import { isTest, repoFiles, someOf, textOf } from './files.ts'

/** The kinds that are not in the walk with interruptions, and why not. */
const EXEMPT: Record<string, string> = {
  'vm.download': 'locks only an upload',
  'vm.import-backups': 'locks no VM, and starts vm.import',
  'vm.extend-file-system': 'changes nothing on the host',
  'vm.receive': 'locks no VM',
  'vm.seed': 'locks no VM',
  'vm.insert-media': 'unlocks the VM at once',
  'vm.undo-failover': 'unlocks the VM at once, and needs a second site',
  'vm.reverse-replication': 'unlocks the VM at once, and needs a second site',
  'volume.clean': 'locks only a volume',
  'vm.migrate-to-site': 'needs a second site, which the walk does not have',
}

/** The kinds of tasks in a source file that may lock a VM. */
function kindsIn(text: string): string[] {
  const locksVms = /\btargets\b.*(usersOfVolume|\.\.\.users\b|kind: 'vms')/.test(text)
  const patterns = [
    /\.task\(\s*['`]([a-z-]+\.[^'`]+)/g,
    locksVms ? /\bkind: '([a-z-]+\.[a-z-]+)'/g : /\bkind: '(vm\.[a-z-]+)'/g,
  ]
  return patterns
    .flatMap(pattern => [...text.matchAll(pattern)])
    .flatMap(([, kind = '']) =>
      /\{(action|verb)}$/.test(kind) ? VmAction.options.map(action => `vm.${action}`) : kind,
    )
}

test('each kind of task that locks a VM has an operation in mgmt/src/testing/walk/operations.ts', () => {
  const sources = repoFiles().filter(path => /^mgmt\/src\/(?!testing\/).*\.ts$/.test(path) && !isTest(path))
  const kinds = someOf(sources, 'sources').flatMap(path => kindsIn(textOf(path)))
  // A purge locks no VM.
  const walked = Object.values(OPERATIONS).flatMap(({ kinds }) => kinds.filter(kind => kind !== 'deleted-item.purge'))
  expect(new Set([...walked, ...Object.keys(EXEMPT)])).toEqual(new Set(kinds))
})
