import { Ask, pure, Service } from "riven";
import { z } from "zod";

const lengthOf = pure((text: string): number => text.length);
const complain = pure((text: string): string => z.string().min(3).safeParse(text).error?.issues[0]?.message ?? "");

@Service()
export class Forms {
  private readonly complaints = new Map<string, string>();

  @Ask() measure(text: string): number {
    return lengthOf(text);
  }

  @Ask() submit(id: string, text: string): string {
    let complaint = "unknown";
    try {
      complaint = complain(text);
    } catch {
      // The audit must end the call although the method would go on.
    }
    this.complaints.set(id, complaint);
    return complaint;
  }
}
