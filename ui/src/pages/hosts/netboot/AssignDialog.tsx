import { useState } from 'react'
import type { Host, Machine } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { fieldErrors, toFailure } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { Link } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { paths } from '../../../util/paths.ts'
import { machinesOf } from './machine-labels.ts'

type Problem = { line: number; column: number; message: string }

/** Errors in the answer file by line; empty for other errors. */
function problemsOf(error: unknown): Problem[] {
  const problems = error ? toFailure(error).details?.problems : undefined
  return Array.isArray(problems) ? (problems as Problem[]) : []
}

/** Assigns an answer file to machines. */
export function AssignDialog({ host, machine, onClose }: { host: Host; machine: Machine | null; onClose: () => void }) {
  const [machines, setMachines] = useState(machine ? `${machine.mac} ${machine.hostName ?? ''}`.trim() : '')
  const [answerFile, setAnswerFile] = useState('version: 1\n')
  const assign = useAction({
    title: 'Assign answer file',
    quiet: true,
    run: () =>
      api('POST', '/hosts/{id}/network-boot/actions/assign', {
        params: { id: host.id },
        body: { answers: answerFile, machines: machinesOf(machines) },
      }),
    done: 'Answer file assigned',
    refresh: [['hosts', 'one', host.id, 'network-boot']],
    onSuccess: onClose,
  })
  const problems = problemsOf(assign.error)
  const fields = Object.values(fieldErrors(assign.error))
  const reason = machinesOf(machines).length === 0 ? 'Enter the MAC address of a machine' : null
  return (
    <FormDialog
      size="lg"
      onClose={onClose}
      title="Assign answer file"
      description="Each machine is installed unattended with this file the next time it boots from the network."
      action="Assign"
      reason={reason}
      submit={{ ...assign, error: problems.length === 0 ? assign.error : null }}
    >
      <Field
        label="Machines"
        error={fields[0]}
        hint="One per line: MAC address and host name. Without a name, the one in the answer file is used."
      >
        <TextArea mono rows={3} value={machines} onChange={event => setMachines(event.target.value)} />
      </Field>
      <Field
        label="Answer file"
        hint="It is not shown again, since it may contain passwords, and is deleted when the machine is installed."
      >
        <TextArea mono rows={12} value={answerFile} onChange={event => setAnswerFile(event.target.value)} />
      </Field>
      {problems.length > 0 && (
        <div role="alert">
          <ul className="list-inside list-disc text-bad">
            {problems.map(({ line, column, message }) => (
              <li key={`${line}:${column}:${message}`}>
                Line {line}, column {column}: {message}
              </li>
            ))}
          </ul>
        </div>
      )}
      <p className="text-xs text-ink-3">
        All keys: <Link href={paths.help('answer-file')}>The answer file</Link>
      </p>
    </FormDialog>
  )
}
