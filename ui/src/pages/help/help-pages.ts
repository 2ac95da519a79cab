import type { Doc } from '../../../docs.ts'

export interface HelpPage extends Doc {
  /** File name without extension, part of the URL. */
  name: string
}

/** Reading order for new users; other pages follow by title. */
const ORDER = [
  'getting-started',
  'coming-from-vmware',
  'virtual-machines',
  'cloud-init',
  'storage',
  'storage-pools',
  'network-storage',
  'ceph',
  'networks',
  'clusters',
  'high-availability',
  'accounts',
  'backup',
  'host-network',
  'reverse-proxy',
  'monitoring',
  'updates',
  'console',
  'troubleshooting',
  'hardware',
  'tested',
  'answers',
  'network-boot',
  'mirror',
  'encryption',
  'secure-boot',
  'api',
]

const rank = (name: string) => {
  const index = ORDER.indexOf(name)
  return index === -1 ? ORDER.length : index
}

const inOrder = (a: HelpPage, b: HelpPage) => rank(a.name) - rank(b.name) || a.title.localeCompare(b.title)

const files = import.meta.glob<Doc>('../../../../mgmt/docs/*.md', { eager: true, import: 'default' })

/** Documentation of this version, built into the UI so that it works offline. */
export const helpPages: readonly HelpPage[] = Object.entries(files)
  .map(([path, doc]) => ({ ...doc, name: path.replace(/^.*\/|\.md$/g, '') }))
  .sort(inOrder)
