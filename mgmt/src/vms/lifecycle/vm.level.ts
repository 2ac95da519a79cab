import type { VmContext } from '../vm.context.ts'

/** A context whose validations do not record the feature level as used, because a preview stores nothing. */
export function forPreview<Context extends Pick<VmContext, 'core'>>(context: Context): Context {
  const { core } = context
  return { ...context, core: { ...core, level: { ...core.level, require: core.level.check } } }
}
