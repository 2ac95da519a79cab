import { attribute, type El, el, elements, remove } from '../../core/lib/xml.ts'
import { usesIgnition } from '../../model/guest/raw-user-data.rules.ts'
import type { VmSpec } from '../vm.driver.ts'
import { files } from './spec.ts'

/** Where Fedora CoreOS and Flatcar look for their config in QEMU's firmware configuration device. */
const KEYS = ['opt/com.coreos/config', 'opt/org.flatcar-linux/config']

/** The entries name a file, because a value would appear on QEMU's command line. Those of other tools are kept. */
export function setIgnition(root: El, { id, config }: VmSpec): void {
  const file = files.ignition(id)
  const wanted = usesIgnition(config) ? KEYS : []
  const existing = elements(root, 'sysinfo').find(each => attribute(each, 'type') === 'fwcfg')
  const sysinfo = existing ?? el('sysinfo', { type: 'fwcfg' })
  remove(sysinfo, entry => attribute(entry, 'file') === file || wanted.includes(attribute(entry, 'name') ?? ''))
  sysinfo.children.push(...wanted.map(name => el('entry', { name, file })))
  if (elements(sysinfo).length === 0) remove(root, each => each === sysinfo)
  else if (existing === undefined) root.children.push(sysinfo)
}
