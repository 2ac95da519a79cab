/** Stands for a name while the list that has it is loading, or cannot be loaded. */
export const NOT_LOADED = '…'

/** The name that a reference is shown with. Only a list that has loaded can tell that its target is `missing`. */
export function nameIn(list: readonly { id: string; name: string }[] | undefined, id: string, missing = '(deleted)') {
  return list === undefined ? NOT_LOADED : (list.find(each => each.id === id)?.name ?? missing)
}
