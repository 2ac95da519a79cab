import type { VolumeLayer } from './layer.port.ts'

/** Other volumes that use files of this one as backing files. */
export function builtOn(layers: readonly VolumeLayer[], volumeId: string): string[] {
  const own = new Set(layers.filter(layer => layer.volumeId === volumeId).map(layer => layer.path))
  const built = layers.filter(({ volumeId: id, base }) => id !== volumeId && base !== undefined && own.has(base.path))
  return [...new Set(built.map(layer => layer.volumeId))]
}

/** Other volumes whose files this one uses as backing files. */
export function basesOf(layers: readonly VolumeLayer[], volumeId: string): string[] {
  const paths = new Set(layers.filter(layer => layer.volumeId === volumeId).map(layer => layer.base?.path))
  const bases = layers.filter(layer => layer.volumeId !== volumeId && paths.has(layer.path))
  return [...new Set(bases.map(layer => layer.volumeId))]
}
