import { attribute, type El, el, find } from '../../core/lib/xml.ts'
import { showsVtx } from './nesting.ts'

/**
 * Adds the Hyper-V enlightenments that QEMU recommends beyond those of the definition. KVM has the first three on every
 * CPU. One that another tool has switched off stays off, and so do those that depend on it.
 */
export function addEnlightenments(root: El, hasNestedVtx: boolean): void {
  const hyperv = find(root, 'features', 'hyperv')
  const isOn = (name: string) => attribute(find(hyperv, name), 'state') === 'on'
  const add = (parent: El | undefined, name: string) => {
    if (find(parent, name) === undefined) parent?.children.push(el(name, { state: 'on' }))
  }
  if (isOn('vpindex')) for (const name of ['tlbflush', 'ipi']) add(hyperv, name)
  if (isOn('stimer')) add(find(hyperv, 'stimer'), 'direct')
  if (isOn('vapic') && hasNestedVtx && showsVtx(root)) add(hyperv, 'evmcs')
}
