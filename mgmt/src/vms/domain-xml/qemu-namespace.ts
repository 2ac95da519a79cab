import { type El, el, elements, put, remove } from '../../core/lib/xml.ts'

const NAMESPACE = 'http://libvirt.org/schemas/domain/qemu/1.0'

/** Replaces the content of one of libvirt's elements for QEMU features that it has no setting for. */
export function putQemuElement(root: El, name: 'qemu:commandline' | 'qemu:override', children: readonly El[]): void {
  if (children.length === 0) {
    remove(root, child => child.name === name)
    return
  }
  root.attributes['xmlns:qemu'] = NAMESPACE
  put(root, el(name, {}, ...children))
}

export const qemuElements = (root: El, name: 'qemu:commandline' | 'qemu:override'): El[] =>
  elements(root, name).flatMap(parent => elements(parent))
