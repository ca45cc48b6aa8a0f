package dev.pando.cli.support;

/** Compares a mistyped word with the words that it may have meant. */
public final class Typos {
    private Typos() {}

    /** Returns the edit distance, in which swapping two adjacent characters is one edit. */
    public static int distance(String from, String to) {
        // edits[i][j] is the distance between the first i characters of `from` and the first j of `to`.
        int[][] edits = new int[from.length() + 1][to.length() + 1];
        for (int i = 0; i <= from.length(); i++) {
            for (int j = 0; j <= to.length(); j++) {
                if (i == 0 || j == 0) {
                    edits[i][j] = i + j;
                    continue;
                }
                int replacementCost = from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1;
                int byReplacing = edits[i - 1][j - 1] + replacementCost;
                int byDeleting = edits[i - 1][j] + 1;
                int byInserting = edits[i][j - 1] + 1;
                edits[i][j] = Math.min(byReplacing, Math.min(byDeleting, byInserting));
                boolean areLastTwoSwapped = i > 1
                        && j > 1
                        && from.charAt(i - 1) == to.charAt(j - 2)
                        && from.charAt(i - 2) == to.charAt(j - 1);
                if (areLastTwoSwapped) {
                    edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
                }
            }
        }
        return edits[from.length()][to.length()];
    }
}
