import { Spinner } from '../../ui/Spinner.tsx'

export const Reading = ({ what }: { what: string }) => (
  <p role="status" className="flex items-center gap-2 p-5 text-ink-2">
    <Spinner /> Reading {what}. With thousands of VMs, this takes a while.
  </p>
)
