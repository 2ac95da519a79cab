const LONG_NAME = 16
const KEPT_END = 6

/** A name that loses its middle when it does not fit, because clones and the disks of a VM differ only at the end. */
export function Elided({ name }: { name: string }) {
  if (name.length <= LONG_NAME) return <span className="block truncate">{name}</span>
  return (
    <span className="flex min-w-0 whitespace-pre">
      <span className="overflow-hidden text-ellipsis">{name.slice(0, -KEPT_END)}</span>
      {name.slice(-KEPT_END)}
    </span>
  )
}
